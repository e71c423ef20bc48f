package stack

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Initiator connects to subsystems and finds devices; initiator.Initiator is one.
type Initiator interface {
	Connect(ctx context.Context, t initiator.Target) error
	Maintain(ctx context.Context, t initiator.Target) error
	Find(ctx context.Context, id initiator.Identity) (initiator.Device, error)
	Observe(id initiator.Identity) (initiator.Device, []initiator.Path, error)
	Serves(p initiator.Path) bool
	Probe(ctx context.Context, d initiator.Device) error
	Paths(isOurs func(hostNQN string) bool) ([]initiator.Path, error)
	Resize(ctx context.Context, id initiator.Identity, atLeast int64) (initiator.Device, error)
	Hold(ctx context.Context, d initiator.Device) (io.Closer, error)
	FailFast(ctx context.Context, isOurs func(hostNQN string) bool) (int, error)
	Disconnect(ctx context.Context, nqn string) error
	Interrupt(ctx context.Context, nqn string) error
	Drop(ctx context.Context, nqn string, paths []initiator.Path) error
	Owner(number blockdev.Number) (nqn string, found bool, err error)
	Blocks(nqn string) ([]initiator.Block, error)
}

// Filesystems probes, formats, checks, mounts and grows; filesystem.Host is one.
type Filesystems interface {
	formatonce.Filesystems
	BlankFrom(ctx context.Context, device string, offset int64) (bool, error)
	Mounts() ([]filesystem.Mount, error)
	MountsAt(path string) ([]filesystem.Mount, error)
	MountDevice(ctx context.Context, device string, is func(blockdev.Number) bool, target string, t filesystem.Type, o filesystem.MountOptions) error
	MountNFS(ctx context.Context, server netip.Addr, export, target string, o filesystem.MountOptions) error
	Bind(ctx context.Context, source, target string, readOnly bool) error
	SetReadOnly(ctx context.Context, device string, readOnly bool) error
	BindDevice(ctx context.Context, device string, is func(blockdev.Number) bool, target string) error
	Abandon(ctx context.Context, path string) error
	Unmount(ctx context.Context, target string) error
	Quiesce(ctx context.Context, device string, is func(blockdev.Number) bool, dir string) error
	Flush(ctx context.Context, device string) error
	Check(ctx context.Context, device string, t filesystem.Type) error
	Repair(ctx context.Context, device string, t filesystem.Type) error
	Grow(ctx context.Context, m filesystem.Mount, deviceSize int64) (int64, error)
	Usage(ctx context.Context, path string) (filesystem.Usage, error)
	Errors(m filesystem.Mount) (int64, error)
	TryWrite(ctx context.Context, m filesystem.Mount) error
	MakeDir(path string) error
	MakeFile(path string) error
	Remove(path string) error
}

// Loops are the read-only loop devices that pods get in place of a raw volume that they may
// not write; loop.Linux is one. The owner is the volume's UID.
type Loops interface {
	Attach(owner string, backing blockdev.Number) (loop.Device, error)
	List(owner string) ([]loop.Device, error)
	Refresh(d loop.Device) error
	Detach(d loop.Device) error
}

// Records keeps staging records; staging.Store is one.
type Records interface {
	Save(r staging.Record) error
	Load(handle string) (staging.Record, bool, error)
	List() ([]staging.Record, error)
	Delete(handle string) error
}

// Attachments are this node's objects in the control plane; attachment.Client is one.
type Attachments interface {
	Get(ctx context.Context, volumeUID, attachmentID string) (attachment.State, error)
	AcceptLoss(ctx context.Context, ref formatonce.AttachmentRef, cache string) error
	ReportFailure(ctx context.Context, ref formatonce.AttachmentRef, message string) error
}

// NetworkMounts tells the host which mounts need the network; utab.Dir is one.
type NetworkMounts interface {
	Set(mounts []filesystem.Mount) error
}

// Options configure a Host. NodeID and the interfaces are required, except where they say otherwise.
type Options struct {
	// NodeID is the name of the Kubernetes node. Host NQNs follow from it.
	NodeID string

	Initiator   Initiator
	Mapper      devmapper.Mapper
	Crypt       luks.Host
	Filesystems Filesystems
	Loops       Loops
	Records     Records
	Attachments Attachments
	// Recorder keeps the format records in the control plane.
	Recorder formatonce.Recorder
	// NetworkMounts may be nil.
	NetworkMounts NetworkMounts
	// Keys may be zero: the node then connects to no target that demands authentication.
	Keys Keys
	// Mirrors has what replicated volumes need besides. Without its Objects, none can be staged.
	Mirrors mirror.Options
	// Queue gives volumes that are staged from now on the layer queue.
	Queue bool

	// Patience is how long storage may take to answer before it counts as away; 0 means 10 s.
	Patience time.Duration
	// Now is the clock of the filesystem records and of failed paths; nil means time.Now.
	Now func() time.Time
	// Log gets what goes wrong beside an answer; the zero Logger discards it.
	Log logr.Logger
}

// Host has the stacks of one node.
type Host struct {
	Options
	mirrors   *mirror.Mirrors
	luks      *luks.Volumes
	formatter *formatonce.Formatter
	// jobs format, check and mount, which may take longer than any call.
	jobs detach.Jobs
	// calls are those of the Mapper that wait for I/O.
	calls detach.Group
	links locks
	// loopSizes has, by volume UID, the size that its loop devices were last given.
	loopSizes sync.Map
	// retries has, by the prefix of its name, the pathFailures of each queue that has failed paths.
	retries sync.Map
	// marking keeps an older list of mounts from being written over a newer one.
	marking sync.Mutex
}

// NewHost returns a host, or what is missing in the options.
func NewHost(o Options) (*Host, error) {
	switch {
	case o.NodeID == "":
		return nil, errors.New("node service: no node ID")
	case o.Initiator == nil, o.Mapper == nil, o.Crypt == nil, o.Filesystems == nil, o.Loops == nil, o.Records == nil, o.Attachments == nil, o.Recorder == nil:
		return nil, errors.New("node service: initiator, mapper, crypt, filesystems, loops, records, attachments and recorder are required")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Patience <= 0 {
		o.Patience = 10 * time.Second
	}
	h := &Host{Options: o, luks: luks.New(o.Crypt), formatter: formatonce.New(o.Filesystems, o.Recorder, o.Now)}
	o.Mirrors.NodeID, o.Mirrors.Links, o.Mirrors.Mapper, o.Mirrors.Log = o.NodeID, legs{h}, o.Mapper, o.Log
	var err error
	h.mirrors, err = mirror.New(o.Mirrors)
	return h, err
}
