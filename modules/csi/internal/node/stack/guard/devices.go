package guard

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
)

// Prefix begins the names of all devices. A top is named <Prefix><volume UID>-<number>.
const Prefix = "distort-guard-"

// The names of the other devices are that of the top with a suffix.
const (
	forkSuffix = ".fork"
	baseSuffix = ".base"
)

// Host has the effects.
type Host struct {
	Mapper devmapper.Mapper
	Arrays mdarray.Arrays
}

// devices are those of one guard. One that does not exist is zero.
type devices struct {
	name            string
	top, fork, base devmapper.Device
}

// passesIO reports whether the guard is complete, and was not taken down.
func (d devices) passesIO() bool { return d.top.Works() && d.fork.Works() && d.base.Works() }

// ended reports whether a guard was taken down, at least in part. It never works again.
func (d devices) ended() bool { return d.fork.Target == devmapper.Dead || d.base.Name == "" }

// list returns the guards of a volume.
func (h Host) list(uid string) ([]devices, error) {
	found, err := h.Mapper.List(Prefix + uid + "-")
	var guards []devices
	for _, d := range found {
		name, _, _ := strings.Cut(d.Name, ".")
		i := slices.IndexFunc(guards, func(g devices) bool { return g.name == name })
		if i < 0 {
			i = len(guards)
			guards = append(guards, devices{name: name})
		}
		switch d.Name {
		case name + forkSuffix:
			guards[i].fork = d
		case name + baseSuffix:
			guards[i].base = d
		default:
			guards[i].top = d
		}
	}
	return guards, err
}

// Top returns the device that the pods of a volume use. It is zero for a volume without a guard.
func (h Host) Top(uid string) (devmapper.Device, error) {
	guards, err := h.list(uid)
	if i := slices.IndexFunc(guards, devices.passesIO); i >= 0 {
		return guards[i].top, nil
	}
	return devmapper.Device{}, err
}

// over returns the guard of a device, which may be incomplete. If there is none, the result has only an unused name.
func (h Host) over(uid string, below initiator.Device) (devices, error) {
	guards, err := h.list(uid)
	if err != nil {
		return devices{}, err
	}
	for _, g := range guards {
		if !g.ended() && (g.base.Target == "" || below.Is(g.base.Backing)) {
			return g, nil
		}
	}
	for n := 1; ; n++ {
		name := fmt.Sprint(Prefix, uid, "-", n)
		if !slices.ContainsFunc(guards, func(g devices) bool { return g.name == name }) {
			return devices{name: name}, nil
		}
	}
}

// create creates what is missing of a guard, from the bottom up, and returns its top.
func (h Host) create(ctx context.Context, g devices, below initiator.Device) (devmapper.Device, error) {
	base, err := h.ensure(g.name+baseSuffix, g.base, linear(below.Number, below.Size))
	if err != nil {
		return devmapper.Device{}, err
	}
	array, err := h.Arrays.Start(ctx, base.Number, below.Size)
	if err != nil {
		return devmapper.Device{}, err
	}
	return h.mapArray(g, array, below)
}

// resize gives a complete guard the size of the device below, and returns its top. It waits for the I/O in flight.
func (h Host) resize(g devices, below initiator.Device) (devmapper.Device, error) {
	base, err := h.ensure(g.base.Name, g.base, linear(below.Number, below.Size))
	if err != nil {
		return devmapper.Device{}, err
	}
	array, err := h.Arrays.Resize(base.Number, below.Size)
	if err != nil {
		return devmapper.Device{}, err
	}
	return h.mapArray(g, array, below)
}

// mapArray gives fork and top their tables, and returns the top.
func (h Host) mapArray(g devices, array blockdev.Number, below initiator.Device) (devmapper.Device, error) {
	table := linear(array, below.Size)
	table.AlsoFlushes = below.Number
	fork, err := h.ensure(g.name+forkSuffix, g.fork, table)
	if err != nil {
		return devmapper.Device{}, err
	}
	return h.ensure(g.name, g.top, linear(fork.Number, below.Size))
}

func linear(backing blockdev.Number, size int64) devmapper.Table {
	return devmapper.Table{Target: devmapper.Linear, Backing: backing, Size: size}
}

// ensure gives a device a table, and returns the device as it is read back. It creates a device that is zero.
func (h Host) ensure(name string, d devmapper.Device, table devmapper.Table) (devmapper.Device, error) {
	if d.Table == table {
		return d, nil
	}
	if d.Name == "" {
		if err := h.Mapper.Create(name); err != nil {
			return d, err
		}
	}
	if err := h.Mapper.Load(name, table); err != nil {
		return d, err
	}
	found, err := h.Mapper.List(name)
	if err != nil {
		return d, err
	}
	for _, loaded := range found {
		if loaded.Name == name && loaded.Table == table {
			return loaded, nil
		}
	}
	return d, fmt.Errorf("%w: %s does not have the table %+v: %+v", initiator.ErrChanged, name, table, found)
}

// end makes a guard fail all I/O for good, and releases the volume's device. The top stays, since a pod may still have it.
func (h Host) end(ctx context.Context, g devices) error {
	if g.fork.Name != "" {
		// A dead fork has closed the array, which can then be stopped even if the top stays open.
		if _, err := h.ensure(g.fork.Name, g.fork, devmapper.Table{Target: devmapper.Dead, Size: max(g.fork.Size, g.base.Size)}); err != nil {
			return err
		}
	}
	if g.base.Name == "" {
		return nil
	}
	if err := h.Arrays.Stop(ctx, g.base.Number); err != nil {
		return err
	}
	return h.Mapper.Remove(g.base.Name)
}

// remove removes what is left of a guard that has ended.
func (h Host) remove(g devices) error {
	if err := h.Mapper.Remove(g.name); err != nil {
		return err
	}
	return h.Mapper.Remove(g.name + forkSuffix)
}
