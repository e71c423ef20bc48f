package stack

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

// Volume is the CSI volume ID, and the UID in it.
type Volume struct {
	ID, UID string
	// origin: it is a replica that has the UID of its mirror.
	origin bool
}

// Request is how a volume is to be staged.
type Request struct {
	StagingPath string
	Block       bool
	// FSType is empty when the request leaves it open.
	FSType     filesystem.Type
	MountFlags []string
	// ReadOnly: no node writes.
	ReadOnly bool
	Publish  publishcontext.Context
	Context  volumecontext.Context
	// Passphrases may be zero if the volume was unlocked on this node, and has not been unstaged since.
	Passphrases luks.Passphrases
}

// layer is one level of a stack. Each method that takes a State finds there what the layers below
// have left, and leaves its own for those above.
type layer interface {
	// observe reads sysfs and the mount table. It sends no I/O, and cannot hang.
	observe(*State) error
	// up creates what is missing.
	up(context.Context, *State) error
	// expand follows the layer below to its size, which the lowest one waits to be at least so many bytes.
	expand(ctx context.Context, st *State, atLeast int64) error
	// down ends the layer without waiting for its I/O, after the layers below it have ended.
	down(context.Context) error
}

// top is the layer that pods use.
type top interface {
	layer
	// publish shows it at a path.
	publish(context.Context, *State, Target) error
	// flush makes durable what was written, and keeps more from being written.
	flush(context.Context, *State) error
}

// Stack is one volume during one call.
type Stack struct {
	*Host
	Volume
	// record is zero unless found. unreadable: there is a file, which is no record.
	record            staging.Record
	found, unreadable bool
	// path, block and dataset come from the record, or else from the call.
	path           string
	block, dataset bool
	// replicated: its link is a mirror.
	replicated bool
	// leg: the stack is one replica below a mirror, and has only a link. member: the mirror uses it.
	leg, member bool
	// scanned: this program reads or writes all of the leg's namespace.
	scanned bool
	// request is zero outside of a stage and a publish.
	request Request
	// attachment is zero until a request or the control plane has named it.
	attachment formatonce.AttachmentRef
}

// Open loads the volume's record. A corrupt one counts as none, since the kernel shows all that a call needs.
func (h *Host) Open(v Volume) (*Stack, error) {
	s := &Stack{Host: h, Volume: v}
	record, found, err := h.Records.Load(v.ID)
	if s.unreadable = errors.Is(err, staging.ErrCorrupt); s.unreadable {
		h.Log.Error(err, "going on without the staging record", "volume", v.ID)
	} else if err != nil {
		return nil, err
	}
	if found {
		s.use(record)
	} else {
		s.replicated = v.CreatedAsMirror() || h.mirrors.Has(v.handle())
	}
	return s, nil
}

func (s *Stack) use(r staging.Record) {
	r = s.underMirror(r)
	s.record, s.found, s.replicated = r, true, r.Mirrored
	s.path, s.block, s.dataset = r.StagingPath, r.Block, r.Identity == initiator.Identity{} && !s.replicated
}

func (s *Stack) save(r staging.Record) (err error) {
	if !s.leg {
		err = s.Records.Save(s.underMirror(r))
	}
	if err == nil {
		s.use(r)
	}
	return err
}

// link are the layers that reach the storage.
func (s *Stack) link() []layer {
	switch {
	case s.dataset:
		return nil
	case s.replicated:
		return []layer{mirrored{s}, front{queue{s}}}
	}
	return []layer{fabric{s}, queue{s}}
}

// upper are the layers above the link.
func (s *Stack) upper() []layer {
	switch {
	case s.leg:
		return nil
	case s.dataset:
		return []layer{s.top()}
	}
	return []layer{crypt{s}, s.top()}
}

func (s *Stack) top() top {
	switch {
	case s.dataset:
		return nfs{mounted{s}}
	case s.block:
		return raw{s}
	}
	return files{mounted{s}}
}

func (s *Stack) layers() []layer { return append(s.link(), s.upper()...) }

// Finding is something that is wrong with a volume.
type Finding struct {
	// Inaccessible is false for a volume that is only degraded.
	Inaccessible    bool
	Reason, Message string
}

// State is what was seen of a stack.
type State struct {
	// Device is the uppermost one. It is zero for a dataset, and while Away is set.
	Device initiator.Device
	// Away is why I/O does not reach the storage now.
	Away error
	// Failure is why the stack cannot work again. The next stage or publish replaces it.
	Failure  string
	Findings []Finding

	// namespace is zero without a live path to it.
	namespace initiator.Device
	paths     []initiator.Path
	// blocks are the devices of all layers through which I/O can reach the volume, now or after an outage.
	blocks []initiator.Block
	// queue is zero without that layer.
	queue     devmapper.Device
	encrypted bool
	// mount shows the filesystem: at the staging path, or else wherever it is mounted. It may be zero.
	mount filesystem.Mount
	// atPath: something is mounted at the staging path.
	atPath bool
}

// Observe reads all layers, from the bottom up.
func (s *Stack) Observe() (*State, error) {
	st := &State{}
	for _, l := range s.layers() {
		if err := l.observe(st); err != nil {
			return nil, err
		}
	}
	return st, nil
}

// find adds a finding, unless there is one with this reason.
func (st *State) find(inaccessible bool, reason, format string, args ...any) {
	if !slices.ContainsFunc(st.Findings, func(f Finding) bool { return f.Reason == reason }) {
		st.Findings = append(st.Findings, Finding{Inaccessible: inaccessible, Reason: reason, Message: fmt.Sprintf(format, args...)})
	}
}

// away notes why I/O does not reach the storage.
func (st *State) away(reason string, why error) {
	st.Device, st.Away = initiator.Device{}, why
	st.find(true, reason, "%v", why)
}

// fail notes a Failure. That of the lowest layer is the cause of the others.
func (st *State) fail(format string, args ...any) {
	if st.Failure == "" {
		st.Failure = fmt.Sprintf(format, args...)
	}
}

// has reports whether a device is one of blocks.
func (st *State) has(n initiator.Number) bool {
	return slices.ContainsFunc(st.blocks, func(b initiator.Block) bool { return b.Number == n })
}

// withLink runs do under the lock of the link.
func (s *Stack) withLink(ctx context.Context, do func() error) error {
	unlock, err := s.links.lock(ctx, s.ID)
	if err != nil {
		return err
	}
	defer unlock()
	if s.found && !s.replicated && s.underMirror(s.record).Mirrored {
		s.use(s.record) // the monitor has just put a mirror in
	}
	return do()
}

// holding keeps the namespace open while do runs, so that no other volume gets its name or number.
func (s *Stack) holding(ctx context.Context, namespace initiator.Device, do func() error) error {
	if s.replicated {
		return do() // the device of a mirror stays until it is released
	}
	hold, err := s.Initiator.Hold(ctx, namespace)
	if err != nil {
		return err
	}
	defer func() {
		if err := hold.Close(); err != nil {
			s.Log.Error(err, "close device", "device", namespace.Path)
		}
	}()
	return do()
}

// job names the work on the upper layers that may outlive its call.
func (s *Stack) job() string { return "format, check and mount of " + s.ID }

// patiently bounds a question to the storage.
func (s *Stack) patiently(ctx context.Context, ask func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.Patience)
	defer cancel()
	return ask(ctx)
}
