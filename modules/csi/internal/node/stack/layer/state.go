package layer

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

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
	// FailsFast is set while a mirror is away, and fails all I/O because its class's fast-io-fail-tmo has expired.
	FailsFast bool
	// Failure is why the stack cannot work again. The next stage or publish replaces it.
	Failure  string
	Findings []Finding

	// Namespace is zero without a live path to it.
	Namespace initiator.Device
	Paths     []initiator.Path
	// Blocks are the devices of all layers through which I/O can reach the volume, now or after an outage.
	Blocks []initiator.Block
	// Queue is zero without that layer.
	Queue     devmapper.Device
	Encrypted bool
	// Guarded is set if pods reach the volume through a guard. BelowGuard is then the device under it, unless Away is set.
	Guarded    bool
	BelowGuard initiator.Device
	// Mount shows the filesystem: at the staging path, or else wherever it is mounted. It may be zero.
	Mount filesystem.Mount
	// AtPath: something is mounted at the staging path.
	AtPath bool
}

// Find adds a finding, unless there is one with this reason.
func (st *State) Find(inaccessible bool, reason, format string, args ...any) {
	if !slices.ContainsFunc(st.Findings, func(f Finding) bool { return f.Reason == reason }) {
		st.Findings = append(st.Findings, Finding{Inaccessible: inaccessible, Reason: reason, Message: fmt.Sprintf(format, args...)})
	}
}

// SetAway notes why I/O does not reach the storage.
func (st *State) SetAway(reason string, why error) {
	st.Device, st.Away = initiator.Device{}, why
	st.Find(true, reason, "%v", why)
}

// Fail notes a Failure. That of the lowest layer is the cause of the others.
func (st *State) Fail(format string, args ...any) {
	if st.Failure == "" {
		st.Failure = fmt.Sprintf(format, args...)
	}
}

// Has reports whether a device is one of Blocks.
func (st *State) Has(n initiator.Number) bool {
	return slices.ContainsFunc(st.Blocks, func(b initiator.Block) bool { return b.Number == n })
}

// FailIfEnded is for a stack none of whose queues works.
func (st *State) FailIfEnded(queues []devmapper.Device) {
	if len(st.Blocks) == 0 && slices.ContainsFunc(queues, func(d devmapper.Device) bool { return d.Target == devmapper.Dead }) {
		st.Fail("it was disconnected")
	}
}

// Over describes a device that lies on the namespace.
func (st *State) Over(d devmapper.Device) initiator.Device {
	return initiator.Device{Identity: st.Namespace.Identity, Name: d.Node(), Path: d.Path, Number: d.Number, Size: d.Size}
}

// Exists reports whether any layer is there.
func (st *State) Exists() bool { return len(st.Paths)+len(st.Blocks) > 0 || st.AtPath }

// FindLost notes a mount of a device that the volume no longer has.
func (st *State) FindLost(m filesystem.Mount) {
	st.Find(true, "LostDeviceMounted", "%s shows a device that is gone; the volume's is %s %s", m, st.Device.Name, st.Device.Number)
}
