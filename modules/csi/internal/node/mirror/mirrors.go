package mirror

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/time/rate"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// Errors that callers branch on.
var (
	// ErrAway: the volume does not serve I/O now.
	ErrAway = errors.New("too few replicas")
	// ErrNotHolder: this node does not hold the volume, or not by that ID.
	ErrNotHolder = errors.New("not the holder")
)

// Leg is the attachment of one replica to this node.
type Leg struct {
	// Name, UID and Node are the replica's.
	Name string `json:"name"`
	UID  string `json:"uid"`
	Node string `json:"node"`
	// Origin: it was the volume itself before that got its mirror, and has the same UID.
	Origin bool `json:"origin,omitempty"`

	Attachment   formatonce.AttachmentRef `json:"attachment"`
	AttachmentID string                   `json:"attachmentID"`
	HostNQN      string                   `json:"hostNQN"`
	Portals      []string                 `json:"portals"`
	Params       initiator.Params         `json:"params"`
	TargetKey    string                   `json:"targetKey,omitempty"`
	TLS          bool                     `json:"tls,omitempty"`
	// WriteCache names the volatile cache of its storage node. It is empty where writes are durable.
	WriteCache string `json:"writeCache,omitempty"`
	// Traceparent is that of the attachment. It names the operation to which the replica's rebuild belongs.
	Traceparent string `json:"traceparent,omitempty"`
	// Disconnected is true once a leg that was given up has no controller.
	Disconnected bool `json:"disconnected,omitempty"`
	// Hangs: it was given up as too slow, so nothing must wait for its requests.
	Hangs bool `json:"hangs,omitempty"`
	// Fenced: its target may close the connection at any moment, so Disconnect must send it nothing. If that happens
	// during the orderly shutdown of a controller, the kernel waits a minute for the answer.
	Fenced bool `json:"-"`
	// Scanned asks Up and Repair for a connection whose Disk does not wait for ever, because a job reads it.
	Scanned bool `json:"-"`
	// Alone: no mirror is above it, so Repair retries its requests like those of a plain volume.
	Alone bool `json:"-"`
	// Parks lets Repair park its queue while that has no path.
	Parks bool `json:"-"`
}

// Link is what is there of a leg.
type Link struct {
	// Queue is zero if the leg has none, or one that has ended.
	Queue devmapper.Device
	// Disk is the device node of the namespace, if there is one. This program's own I/O goes there, because the
	// queue may be pointed at another replica.
	Disk string
	// Away is why I/O does not reach the replica now.
	Away error
	// Refuses: its queue holds a request that has failed again after each of several repairs.
	Refuses bool
}

// Links connect legs; package link has the real ones.
type Links interface {
	// Observe sends no I/O, and cannot hang.
	Observe(Leg) (Link, error)
	// Queue is that part of Observe, and costs less.
	Queue(Leg) (devmapper.Device, error)
	// Up connects a leg and creates its queue.
	Up(context.Context, *Leg) (Link, error)
	// Repair connects a leg again under its queue. It returns why that may never be done, or "".
	Repair(context.Context, *Leg) (lost string, err error)
	// Probe reads from the replica, to see that it answers now.
	Probe(context.Context, Leg) error
	// Grow waits until the queue has at least so many bytes.
	Grow(ctx context.Context, leg Leg, atLeast int64) error
	// Disconnect ends all connections to the replica. The leg's I/O waits in its queue.
	Disconnect(context.Context, Leg) error
	// Park lets the I/O of a disconnected leg wait without keeping a processor busy. Read-ahead fails meanwhile.
	Park(context.Context, Leg) error
	// Redirect sends the I/O of the queue to another device.
	Redirect(ctx context.Context, leg Leg, to devmapper.Device) error
	// Remove fails the I/O of the queue for good, and removes it.
	Remove(context.Context, Leg) error
}

// Objects are the mirrors in the control plane; Client is one.
type Objects interface {
	// Get reads from the API server, and returns nil if there is no such mirror.
	Get(context.Context, handle.Handle) (*v1alpha1.VolumeMirror, error)
	// Update writes the status, unless the mirror has changed since it was read.
	Update(context.Context, *v1alpha1.VolumeMirror) error
	// Leg reads the attachment of a replica.
	Leg(context.Context, *v1alpha1.VolumeMirror, *v1alpha1.Replica) (Leg, error)
	// Holes asks the storage node for those of a replica, and waits for the answer. An older agent gives none.
	// since is the ID of a checkpoint, or empty.
	Holes(ctx context.Context, leg Leg, since string) (v1alpha1.Holes, error)
	// Count has the storage node begin new counters of the writes to a replica, and reports whether it can.
	Count(context.Context, Leg, v1alpha1.CheckpointRequest) (bool, error)
	// Held are the mirrors that this node holds, as far as a watch has shown; nil before it has begun. Callers must not modify them.
	Held() map[handle.Handle]*v1alpha1.VolumeMirror
	// Watched is one of those, or nil.
	Watched(handle.Handle) *v1alpha1.VolumeMirror
}

// none are the Objects of a node that cannot mirror. Nothing else is asked about a mirror that does not exist.
type none struct{ Objects }

func (none) Get(context.Context, handle.Handle) (*v1alpha1.VolumeMirror, error) { return nil, nil }
func (none) Watched(handle.Handle) *v1alpha1.VolumeMirror                       { return nil }
func (none) Held() map[handle.Handle]*v1alpha1.VolumeMirror                     { return nil }

// Disk is an open block device, without a cache. Buffers must come from newBuffer.
type Disk interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Sync() error
	Discard(offset, length int64) error
	// Lock waits until nobody else has the device locked. The lock ends when it is closed and has no I/O in flight.
	Lock() error
	// BlockSize is the least that can be written, in bytes.
	BlockSize() (int, error)
}

// Disks opens devices; LinuxDisks is one.
type Disks interface {
	Open(path string, write bool) (Disk, error)
}

// Contents knows what is above the mirror of a volume that pods use. Its calls may wait for the volume's I/O.
type Contents interface {
	// Flush writes out the page cache.
	Flush(context.Context, handle.Handle) error
	// Files visits what is known to have data, with offsets from the start of the replicas. A raw volume has none.
	Files(context.Context, handle.Handle, func(extents.Extent)) error
}

// Options configure Mirrors. Those up to Disks are required, unless Objects is nil: the node then holds no mirror.
type Options struct {
	NodeID string
	// Dir keeps a file for each mirror. They mean nothing after a reboot.
	Dir     string
	Objects Objects
	Links   Links
	Mapper  devmapper.Mapper
	Disks   Disks
	// Contents may be nil.
	Contents Contents
	// Patience is how long a device or a connection is waited for in one call; 0 means 15 s.
	Patience time.Duration
	// Rate is how many bytes of volumes all rebuilds and verifications may get through in a second; 0 means any.
	Rate int64
	// Changed is called when a job has ended, so that Repair has work.
	Changed func()
	Log     logr.Logger
	// Tracer makes spans of failovers and rebuilds; nil makes none.
	Tracer *telemetry.Tracer
}

// Mirrors are those of one node.
type Mirrors struct {
	Options
	// calls are those that wait for I/O.
	calls detach.Group
	// closing: the node is going down.
	closing atomic.Bool
	// These are shared by the jobs of all volumes.
	rebuilding, verifying *buffers
	limiter               *rate.Limiter

	mu      sync.Mutex
	volumes map[handle.Handle]*volume
}

// volume is one mirror. Only its atomic fields, pace and what gating guards may be read without its lock.
type volume struct {
	*Mirrors
	handle.Handle
	lock  chan struct{}
	users int
	// state is nil while nothing is set up. It is replaced, and never modified.
	state atomic.Pointer[state]
	job   atomic.Pointer[job]
	pace  pace
	heat  heat
	// blinding: the queue of the joining leg fails on purpose.
	blinding atomic.Bool
	// gating is held while the gate is opened or closed. shut: it was closed on purpose, so only a repair may open it.
	gating chan struct{}
	shut   bool
	// draining: the gate is being suspended, or is about to be.
	draining atomic.Bool
	// loaded: the state is that of an earlier plugin, and the volume was not repaired since.
	loaded bool
	// hurried: the repair ends as soon as it has released the I/O of a lost leg.
	hurried bool
	// converged names the mirror of the last generation whose devices were completed.
	converged string
	// settled is the resourceVersion of the object that the devices are known to match; it may be empty.
	settled string
	// hasSettled: the last repair has succeeded, and has left settled set.
	hasSettled atomic.Bool
	spans      spans
}

// New takes over the mirrors that an earlier process has left.
func New(o Options) (*Mirrors, error) {
	if o.Patience <= 0 {
		o.Patience = 15 * time.Second
	}
	if o.Changed == nil {
		o.Changed = func() {}
	}
	m := &Mirrors{
		Options: o, volumes: map[handle.Handle]*volume{},
		rebuilding: newBuffers(rebuildChunks), verifying: newBuffers(verifyChunks), limiter: newLimiter(o.Rate),
	}
	if o.Objects == nil {
		m.Objects = none{}
		return m, nil
	}
	return m, m.loadStates()
}

func (m *Mirrors) volume(h handle.Handle) *volume {
	if m.volumes[h] == nil {
		m.volumes[h] = &volume{Mirrors: m, Handle: h, lock: make(chan struct{}, 1), gating: make(chan struct{}, 1)}
	}
	return m.volumes[h]
}

func (m *Mirrors) all() []*volume {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Values(m.volumes))
}

// with runs do under the volume's lock.
func (m *Mirrors) with(ctx context.Context, h handle.Handle, do func(*volume) error) error {
	m.mu.Lock()
	v := m.volume(h)
	v.users++
	m.mu.Unlock()
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if v.users--; v.users == 0 && v.state.Load() == nil {
			delete(m.volumes, h)
		}
	}()
	select {
	case v.lock <- struct{}{}:
		defer func() { <-v.lock }()
		return v.traced(do)
	case <-ctx.Done():
		return fmt.Errorf("the mirror of volume %s is being changed: %w", h.Name, ctx.Err())
	}
}

// together runs all functions at once.
func together(all ...func() error) error {
	failures := make([]error, len(all))
	var running sync.WaitGroup
	for i, do := range all {
		running.Go(func() { failures[i] = do() })
	}
	running.Wait()
	return errors.Join(failures...)
}

// forEach runs do for all legs at once. It may modify them.
func forEach(legs []Leg, do func(*Leg) error) error {
	var all []func() error
	for i := range legs {
		all = append(all, func() error { return do(&legs[i]) })
	}
	return together(all...)
}

// poll calls done with growing pauses, until it returns true or an error.
func poll(ctx context.Context, done func() (bool, error)) error {
	const firstPause, longestPause = 10 * time.Millisecond, 200 * time.Millisecond
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}
