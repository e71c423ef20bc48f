package mirror

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/resync"
)

// Mirrors are the replicated volumes of one node.
type Mirrors struct{ node *node }

// node is what the volumes of a node share.
type node struct {
	Options
	devices *gate.Node
	resync  *resync.Node
	volumes *volumes
	// goingDown is true once the node has begun to shut down.
	goingDown atomic.Bool
}

// New takes over the mirrors that an earlier process has left.
func New(o Options) (*Mirrors, error) {
	if o.Timeout <= 0 {
		o.Timeout = 15 * time.Second
	}
	if o.Changed == nil {
		o.Changed = func() {}
	}
	n := &node{Options: o, resync: resync.NewNode(o.Rate)}
	n.devices = &gate.Node{Mapper: o.Mapper, Links: o.Links, Disks: o.Disks, Timeout: o.Timeout, GoingDown: n.goingDown.Load}
	n.volumes = &volumes{node: n, byHandle: map[handle.Handle]*volume{}}
	if o.Objects == nil {
		n.Objects = noObjects{}
		return &Mirrors{n}, nil
	}
	return &Mirrors{n}, n.volumes.load()
}

// volumes has each volume of which something is set up, or for which a call is under way.
type volumes struct {
	node *node
	// mu guards byHandle, and the field users of each volume.
	mu       sync.Mutex
	byHandle map[handle.Handle]*volume
}

func (all *volumes) load() error {
	files, err := all.node.Store.Files()
	for h, file := range files {
		v := newVolume(all.node, h, file)
		v.mayBeSuspended = true
		all.byHandle[h] = v
	}
	return err
}

func (all *volumes) list() []*volume {
	all.mu.Lock()
	defer all.mu.Unlock()
	return slices.Collect(maps.Values(all.byHandle))
}

// stateOf returns nil for a volume of which nothing is set up.
func (all *volumes) stateOf(h handle.Handle) *record.State {
	all.mu.Lock()
	defer all.mu.Unlock()
	if v := all.byHandle[h]; v != nil {
		return v.file.Load()
	}
	return nil
}

// with calls do under the lock of a volume.
func (all *volumes) with(ctx context.Context, h handle.Handle, do func(*volume) error) error {
	v := all.use(h)
	defer all.release(v)
	select {
	case v.lock <- struct{}{}:
		defer func() { <-v.lock }()
	case <-ctx.Done():
		return fmt.Errorf("the mirror of volume %s is being changed: %w", h.Name, ctx.Err())
	}
	v.spans.Begin()
	err := do(v)
	v.spans.End(v.file.Load(), err)
	return err
}

func (all *volumes) use(h handle.Handle) *volume {
	all.mu.Lock()
	defer all.mu.Unlock()
	v := all.byHandle[h]
	if v == nil {
		v = newVolume(all.node, h, all.node.Store.File(h))
		all.byHandle[h] = v
	}
	v.users++
	return v
}

func (all *volumes) release(v *volume) {
	all.mu.Lock()
	defer all.mu.Unlock()
	v.users--
	if v.users == 0 && v.file.Load() == nil {
		delete(all.byHandle, v.handle)
	}
}
