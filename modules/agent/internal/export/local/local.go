// Package local lets a pod on the storage node reach a volume without the target and the network stack.
//
// A local device is a mapping of the device mapper onto the device that the target exports. It belongs to one
// attachment. The node plugin puts it in front of that attachment's connection, and I/O takes the connection whenever the
// local device fails it. So the agent may withdraw a local device at any time, and must do so before the target stops
// serving that host from that device.
package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/identity"
)

// Mapper has the effects; devmapper.Host is the real one.
type Mapper interface {
	Loaded(module string) bool
	Names(prefix string) ([]string, error)
	Lookup(name string) (devmapper.Device, bool, error)
	Find(name string) (devmapper.Device, bool, error)
	NameOf(device string) string
	SizeOf(device string) (int64, error)
	TimesOut(device string) bool
	Create(name, uuid string) error
	Forward(name, device string, size int64) error
	Fail(name string, size int64) error
	WithDeadEnd(name, scratch string, size int64, use func(node string) error) error
	RemoveWhenClosed(name string) error
}

// Scratch makes empty block devices; placeholder.Loops is the real one.
type Scratch interface {
	Ensure(name string, size, blockSize int64) (string, error)
	Remove(name string) error
}

const (
	deadEndPrefix = "distort_dead_end:"
	// queueModule is the one that the plugin's queue and a dead end need.
	queueModule = "dm_multipath"
)

func nameOf(volume types.UID) string { return inventory.LocalPrefix + string(volume) }

// Devices are the local devices of one node. A nil *Devices has none.
type Devices struct {
	mapper  Mapper
	scratch Scratch
	off     bool
	locks   *lock.Locks
}

// New returns the devices of a node. With off it creates none, and withdraws those that an earlier agent has created.
func New(mapper Mapper, scratch Scratch, off bool) *Devices {
	return &Devices{mapper: mapper, scratch: scratch, off: off, locks: lock.New("local device of volume")}
}

// Grant says who may use the local device of a volume, and where it leads. The zero Grant admits nobody.
type Grant struct {
	HostNQN string
	// Device is the node that the target exports.
	Device string
}

// Grant returns that of a host which the target serves from a device. It is zero if the host gets no local device.
//
// A request that has bypassed the target cannot be taken back. So a device without a timeout could hold up a failover,
// the end of a pod or a shutdown for ever.
func (d *Devices) Grant(hostNQN, device string) Grant {
	if d == nil || d.off || hostNQN == "" {
		return Grant{}
	}
	if !d.mapper.Loaded(queueModule) || !d.mapper.TimesOut(device) {
		return Grant{}
	}
	return Grant{HostNQN: hostNQN, Device: device}
}

func (g Grant) covers(device devmapper.Device) bool {
	if g.HostNQN == "" || device.UUID != identity.LocalDeviceUUID(g.HostNQN) {
		return false
	}
	return len(device.Below) == 1 && device.Below[0] == filepath.Base(g.Device)
}

// with calls change under the volume's lock. It returns when ctx ends, also if a drive holds change up.
func (d *Devices) with(ctx context.Context, volume types.UID, change func(device devmapper.Device, found bool) error) error {
	if d == nil {
		return nil
	}
	return d.locks.Do(ctx, string(volume), func(context.Context) error {
		device, found, err := d.mapper.Find(nameOf(volume))
		if err != nil {
			return err
		}
		return change(device, found)
	})
}

// Offer creates the local device of a grant, unless the volume still has one. The target must have admitted the host.
func (d *Devices) Offer(ctx context.Context, volume types.UID, g Grant) error {
	return d.with(ctx, volume, func(device devmapper.Device, found bool) error {
		name := nameOf(volume)
		if found && g.covers(device) {
			return d.follow(name, device, g.Device)
		} else if found {
			return nil // it was withdrawn, and the kernel removes it when the plugin has released it
		}
		if err := d.mapper.RemoveWhenClosed(name); err != nil { // a killed agent may have left it without a table
			return err
		}
		if err := d.mapper.Create(name, identity.LocalDeviceUUID(g.HostNQN)); err != nil {
			return err
		}
		if err := d.follow(name, device, g.Device); err != nil {
			return errors.Join(err, d.mapper.RemoveWhenClosed(name))
		}
		return nil
	})
}

// follow gives a local device the size of the device below it.
func (d *Devices) follow(name string, device devmapper.Device, below string) error {
	size, err := d.mapper.SizeOf(below)
	if err != nil || size == device.SizeBytes {
		return err
	}
	return d.mapper.Forward(name, below, size)
}

// Expand is called when the volume's device has grown.
func (d *Devices) Expand(ctx context.Context, volume types.UID) error {
	return d.with(ctx, volume, func(device devmapper.Device, _ bool) error {
		if !d.passesIO(device) {
			return nil
		}
		return d.follow(nameOf(volume), device, filepath.Join(filepath.Dir(device.Path), device.Below[0]))
	})
}

// Restrict withdraws the volume's local device unless it is that of the grant.
func (d *Devices) Restrict(ctx context.Context, volume types.UID, g Grant) error {
	return d.with(ctx, volume, func(device devmapper.Device, found bool) error {
		if !found || g.covers(device) {
			return nil
		}
		return d.withdraw(ctx, volume)
	})
}

// Revoke withdraws the volume's local device if it is the host's. Without an error, no write of that host can reach the
// medium through a local device any more.
func (d *Devices) Revoke(ctx context.Context, volume types.UID, hostNQN string) error {
	return d.with(ctx, volume, func(device devmapper.Device, _ bool) error {
		if device.UUID != identity.LocalDeviceUUID(hostNQN) {
			return nil
		}
		return d.withdraw(ctx, volume)
	})
}

// withdraw returns nil when it has read back that the local device is gone, or leads nowhere.
func (d *Devices) withdraw(ctx context.Context, volume types.UID) error {
	name := nameOf(volume)
	if err := d.mapper.RemoveWhenClosed(name); err != nil {
		return err
	}
	device, _, err := d.mapper.Find(name)
	if err != nil || !d.passesIO(device) {
		return err
	}
	// The cut fails if the last user closes the device meanwhile, so only what is read back counts.
	cutErr := d.cut(ctx, volume, device.SizeBytes)
	device, _, err = d.mapper.Find(name)
	if err == nil && d.passesIO(device) {
		return errors.Join(fmt.Errorf("%s still leads to %s", name, device.Below[0]), cutErr)
	}
	return err
}

// cut waits for the I/O in flight, and fails all further I/O. A flush must fail too, so that it takes the connection: the
// drive may have lost writes, and only the target knows that. Without a dead end the fence still holds for reads and writes.
func (d *Devices) cut(ctx context.Context, volume types.UID, size int64) error {
	err := d.leadToDeadEnd(volume, size)
	if err == nil {
		return nil
	}
	log.FromContext(ctx).Error(err, "a local device that is withdrawn may report success for flushes", "volume", volume)
	return d.mapper.Fail(nameOf(volume), size)
}

func (d *Devices) leadToDeadEnd(volume types.UID, size int64) error {
	const sectorSize = 512
	name := deadEndPrefix + string(volume)
	if err := d.mapper.RemoveWhenClosed(name); err != nil { // a killed agent may have left it
		return err
	}
	scratchName := "dead-end-" + string(volume)
	scratch, err := d.scratch.Ensure(scratchName, size, sectorSize)
	if err != nil {
		return err
	}
	defer d.scratch.Remove(scratchName) //nolint:errcheck // one that stays takes no memory
	return d.mapper.WithDeadEnd(name, scratch, size, func(end string) error { return d.mapper.Forward(nameOf(volume), end, size) })
}

// passesIO is false for a zero device too.
func (d *Devices) passesIO(device devmapper.Device) bool {
	return len(device.Below) > 0 && !strings.HasPrefix(d.mapper.NameOf(device.Below[0]), deadEndPrefix)
}
