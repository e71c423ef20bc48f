// Package mounts finds the mounts of a volume, and tells them from those of others.
package mounts

import (
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/raw"
)

// mappedPrefixes begin the names of the devices that have a volume's UID right after the prefix.
var mappedPrefixes = []string{link.Prefix, gate.Prefix, guard.Prefix}

// Table is the mount table; filesystem.Host is one.
type Table interface {
	Mounts() ([]filesystem.Mount, error)
	MountsAt(path string) ([]filesystem.Mount, error)
}

// Devices are what a mount can be of.
type Devices struct {
	Initiator link.Initiator
	Mapper    devmapper.Mapper
	Crypt     luks.Host
	Loops     raw.Loops
}

// Finder has the mounts of one volume.
type Finder struct {
	layer.Volume
	Table
	Devices
}

// Users lists the mounts of the volume but for those at exceptPath: filesystems and bound device nodes.
// Further devices, which may be gone, can be given by number.
func (f Finder) Users(st *layer.State, exceptPath string, further ...blockdev.Number) ([]filesystem.Mount, error) {
	nodes := map[string]bool{}
	for _, b := range st.Blocks {
		nodes[b.Name] = true
	}
	loops, err := f.Loops.List(f.UID)
	if err != nil {
		return nil, err
	}
	for _, l := range loops {
		nodes[l.Name()] = true
	}
	mounts, err := f.Mounts()
	return slices.DeleteFunc(mounts, func(m filesystem.Mount) bool {
		uses := st.Has(m.Number) || slices.Contains(further, m.Number) || nodes[m.DeviceNode()] || f.ServedAt(m)
		return m.Path == exceptPath || !uses
	}), err
}

// Pods lists the mounts of the volume but for the one at the staging path.
func (f Finder) Pods(st *layer.State, stagingPath string) ([]filesystem.Mount, error) {
	if !st.AtPath {
		return f.Users(st, stagingPath)
	}
	return f.Users(st, st.Mount.Path, st.Mount.Number)
}

// OwnAt lists what is mounted at a path, and refuses a mount that is known to be another volume's.
func (f Finder) OwnAt(path string) ([]filesystem.Mount, error) {
	mounts, err := f.MountsAt(path)
	for _, m := range mounts {
		if err := f.CheckOwner(path, m); err != nil {
			return nil, err
		}
	}
	return mounts, err
}

// CheckOwner refuses a mount that is known to be another volume's. A device that has left sysfs has no
// owner; what is mounted from it may go.
func (f Finder) CheckOwner(path string, m filesystem.Mount) error {
	if m.Export() != "" && !f.ServedAt(m) {
		return layer.Errorf(layer.ErrConflict, "%s is a mount of %s, which is not volume %s", path, m.Source, f.ID)
	}
	if m.Number.Major == 0 || f.hasMapped(m.Number) {
		return nil // either is known without a look at the devices of all other volumes
	}
	mappings, err := f.Crypt.List("")
	if err != nil {
		return err
	}
	for _, mapping := range mappings {
		if mapping.Number == m.Number && mapping.Owner != f.UID {
			return layer.Errorf(layer.ErrConflict, "%s is a mount of the encrypted volume with UID %s, not of volume %s", path, mapping.Owner, f.ID)
		}
	}
	for _, prefix := range mappedPrefixes {
		devices, err := f.Mapper.List(prefix)
		if err != nil {
			return err
		}
		for _, d := range devices {
			if d.Number == m.Number && !strings.HasPrefix(d.Name, prefix+f.UID+"-") {
				return layer.Errorf(layer.ErrConflict, "%s is a mount of %s, which is not volume %s", path, d.Name, f.ID)
			}
		}
	}
	owner, found, err := f.Initiator.Owner(m.Number)
	if exported, _ := identity.VolumeNQNOf(owner); found && exported != f.NQN() {
		return layer.Errorf(layer.ErrConflict, "%s is a mount of subsystem %s, volume %s is %s", path, owner, f.ID, f.NQN())
	}
	return err
}

// hasMapped reports whether a device is known to be one of the volume's in the device mapper.
func (f Finder) hasMapped(n blockdev.Number) bool {
	for _, prefix := range mappedPrefixes {
		devices, _ := f.Mapper.List(prefix + f.UID + "-")
		if slices.ContainsFunc(devices, func(d devmapper.Device) bool { return d.Number == n }) {
			return true
		}
	}
	mappings, _ := f.Crypt.List(f.UID)
	return slices.ContainsFunc(mappings, func(m luks.Mapping) bool { return m.Number == n })
}

// Shows reports whether a mount is of the volume's present device, as filesystem or as device node.
func (f Finder) Shows(st *layer.State, m filesystem.Mount) (bool, error) {
	node := m.DeviceNode()
	if node == "" {
		return f.ServedAt(m) || st.Device.Is(m.Number), nil
	}
	loops, err := f.Loops.List(f.UID)
	return slices.ContainsFunc(loops, func(l loop.Device) bool { return l.Name() == node && l.Reads(st.Device.Is) }) ||
		slices.ContainsFunc(st.Blocks, func(b initiator.Block) bool { return b.Name == node && st.Device.Is(b.Number) }), err
}

// CheckShows refuses a mount of another device than the volume's present one.
func (f Finder) CheckShows(st *layer.State, m filesystem.Mount) error {
	if m.Path == "" {
		return nil
	}
	shows, err := f.Shows(st, m)
	if err == nil && !shows {
		err = layer.Errorf(layer.ErrConflict, "%s is mounted from a stale device of volume %s (current device: %s %s): %s", m.Path, f.ID, st.Device.Name, st.Device.Number, m)
	}
	return err
}
