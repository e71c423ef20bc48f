package gate

import (
	"context"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// The kernel gives a device the largest sector size of the devices in its table. So the gate would get smaller sectors
// whenever the only leg with large ones is missing, and a pod's partition table would stop making sense. An adapter
// below the gate prevents that. It passes all I/O on, and its table ends with a few sectors of a scratch device that has
// the volume's sector size. Those sectors lie beyond the end of the gate, so they get no I/O but flushes.

// adapterName returns the name of the adapter of a state's generation. Most generations need none.
func adapterName(s *record.State) string { return MirrorName(s) + ".sectors" }

// SectorSize returns the sector size that a volume's pods have, or will get at least. It is 0 if the first legs decide that.
func (n *Node) SectorSize(s *record.State) (int, error) {
	gate, err := n.Device(s.GateName())
	if err != nil || !gate.Works() {
		return s.SectorSize, err
	}
	present, err := n.Disks.SectorSize(gate.Number)
	return max(s.SectorSize, present), err
}

// ensureSectorSize returns base if that has the volume's sector size, and otherwise an adapter above base.
func (a *attempt) ensureSectorSize(ctx context.Context, base devmapper.Device) (devmapper.Device, error) {
	name := adapterName(a.state)
	if adapter := a.found[name]; adapter.Works() {
		return adapter, nil
	}
	wanted, err := a.node.SectorSize(a.state)
	if err != nil {
		return base, err
	}
	has, err := a.node.Disks.SectorSize(base.Number)
	if err != nil || has >= wanted {
		return base, err
	}
	// The scratch device is created inside the change, which may go on after ctx has ended.
	err = a.node.change(ctx, name, func(adapter devmapper.Device) error {
		return a.node.Disks.WithScratch(wanted, func(scratch blockdev.Number) error {
			return a.node.load(name, adapter, devmapper.Table{Target: devmapper.Linear, Backing: base.Number, Size: a.state.Size, AlsoFlushes: scratch})
		})
	})
	if err != nil {
		return base, err
	}
	return a.node.Device(name)
}

// isBelowGate reports whether the gate's I/O reached a device before the attempt, directly or through the adapter.
func (a *attempt) isBelowGate(d devmapper.Device) bool {
	backing := a.found.Gate(a.state).Backing
	if adapter := a.found[adapterName(a.state)]; adapter.Works() && backing == adapter.Number {
		backing = adapter.Backing
	}
	return backing == d.Number
}
