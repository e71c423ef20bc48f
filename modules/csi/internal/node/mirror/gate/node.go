package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Node lists and changes the devices of all mirrors of one node. All exported fields are required.
type Node struct {
	Mapper devmapper.Mapper
	Links  legs.Links
	Disks  disk.Host
	// Timeout is how long one call waits for a device or a connection.
	Timeout time.Duration
	// GoingDown reports whether the node is shutting down.
	GoingDown func() bool

	// changes are the calls into the kernel that may wait for I/O.
	changes detach.Group
}

// Device returns the device with this name, or a zero device.
func (n *Node) Device(name string) (devmapper.Device, error) {
	all, err := n.Mapper.List(name)
	if i := slices.IndexFunc(all, func(d devmapper.Device) bool { return d.Name == name }); i >= 0 {
		return all[i], nil
	}
	return devmapper.Device{}, err
}

// Devices returns the devices of a state.
func (n *Node) Devices(s *record.State) (Devices, error) {
	listed, err := n.list(s.Top, s)
	found := Devices{}
	for _, d := range listed {
		if d.Name == s.Front || d.Name == s.Top || strings.HasPrefix(d.Name, s.Top+".") {
			found[d.Name] = d
		}
	}
	return found, err
}

// AllOf returns all devices of a volume, with those that earlier states have left. s may be nil.
func (n *Node) AllOf(uid string, s *record.State) ([]devmapper.Device, error) {
	return n.list(PrefixOf(uid), s)
}

// list returns the devices whose name has a prefix, and the front of a state.
func (n *Node) list(prefix string, s *record.State) ([]devmapper.Device, error) {
	all, err := n.Mapper.List(prefix)
	if err != nil || s == nil || s.Front == "" {
		return all, err
	}
	front, err := n.Device(s.Front)
	if front.Name != "" {
		all = append(all, front)
	}
	return all, err
}

// FreeName returns a name for the gate of a new state. Pods may still have the gates of earlier states, which stay dead.
func (n *Node) FreeName(uid, holder string) (string, error) {
	all, err := n.Mapper.List(PrefixOf(uid))
	if err != nil {
		return "", err
	}
	for number := 1; ; number++ {
		name := fmt.Sprintf("%s%s-%d", PrefixOf(uid), holder, number)
		if !slices.ContainsFunc(all, func(d devmapper.Device) bool { return strings.HasPrefix(d.Name, name) }) {
			return name, nil
		}
	}
}

// RemoveEnded removes the gates of a volume that were taken down, except those whose device node a pod still has.
func (n *Node) RemoveEnded(uid string, podHas func(node string) bool) error {
	all, err := n.Mapper.List(PrefixOf(uid))
	for _, d := range all {
		if IsEnded(d) && !podHas(d.Node()) {
			err = errors.Join(err, n.Mapper.Remove(d.Name))
		}
	}
	return err
}

// Counters returns the write counters of a state's gate. They are zero if they cannot be read; everything then counts as written.
func (n *Node) Counters(s *record.State) devmapper.Writes {
	gate, err := n.Device(s.GateName())
	if err != nil || gate.Size != s.Size {
		return devmapper.Writes{}
	}
	counters, _ := n.Mapper.Writes(gate)
	return counters
}

// MayHaveDiscarded reports whether a gate may have passed a discard on.
func (n *Node) MayHaveDiscarded(gate devmapper.Device) bool {
	activity, err := n.Mapper.Activity(gate.Number)
	return err != nil || activity.Discards > 0
}

// End fails all I/O of a device for good.
func (n *Node) End(ctx context.Context, d devmapper.Device) error {
	return n.ensure(ctx, d.Name, deadTable(d))
}

func deadTable(d devmapper.Device) devmapper.Table {
	return devmapper.Table{Target: devmapper.Dead, Size: d.Size}
}

// ensure gives a device a table, and creates the device if necessary.
func (n *Node) ensure(ctx context.Context, name string, t devmapper.Table) error {
	return n.change(ctx, name, func(d devmapper.Device) error { return n.load(name, d, t) })
}

// load is called during a change. d is the device with this name, or zero.
func (n *Node) load(name string, d devmapper.Device, t devmapper.Table) error {
	switch {
	case stuck(d):
		return fmt.Errorf("%s: %w", name, ErrStuck)
	case d.Table == t && !d.Interrupted:
		return nil
	case d.Target == devmapper.Dead && t.Target != devmapper.Dead:
		return fmt.Errorf("%s has ended", name)
	case d.Name == "":
		if err := n.Mapper.Create(name); err != nil {
			return err
		}
	}
	return n.Mapper.Load(name, t)
}

func (n *Node) remove(ctx context.Context, all []devmapper.Device) (err error) {
	for _, d := range all {
		err = errors.Join(err, n.change(ctx, d.Name, func(devmapper.Device) error { return n.Mapper.Remove(d.Name) }))
	}
	return err
}

// change calls do with a device as it is after all earlier changes of that device have ended. do may wait for I/O, and
// goes on in the background if ctx ends.
func (n *Node) change(ctx context.Context, name string, do func(devmapper.Device) error) error {
	for {
		// Do joins an earlier change that still runs, and does not call this function then.
		var called atomic.Bool
		err := n.changes.Do(ctx, "change "+name, func() error {
			called.Store(true)
			d, err := n.Device(name)
			if err != nil {
				return err
			}
			return do(d)
		})
		if called.Load() {
			return err
		}
		if ctx.Err() != nil {
			return fmt.Errorf("%s is still being changed: %w", name, ctx.Err())
		}
	}
}

// changing reports whether a change of a device has not ended.
func (n *Node) changing(name string) bool {
	return len(n.changes.Running(func(key string) bool { return key == "change "+name })) > 0
}
