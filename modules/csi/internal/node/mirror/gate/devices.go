package gate

import (
	"errors"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Prefix begins the names of all devices. A gate is named <Prefix><volume UID>-<holder ID>-<number>, and the devices
// below it are named <gate>.<generation>.<role>.
const Prefix = "distort-mirror-"

// PrefixOf returns the beginning of the names of one volume's devices.
func PrefixOf(uid string) string { return Prefix + uid + "-" }

// The roles of a dm-mirror. In roleJoin, its first leg is being rebuilt.
const (
	roleMembers = ".members"
	roleJoin    = ".join"
)

// MirrorName returns the name of the dm-mirror of a state's generation. With a single leg, no such device is created.
func MirrorName(s *record.State) string {
	role := roleMembers
	if s.Joined() {
		role = roleJoin
	}
	return fmt.Sprintf("%s.%d%s", s.Top, s.Generation, role)
}

// isTop reports whether a device is one that pods use or have used.
func isTop(d devmapper.Device) bool { return !strings.Contains(d.Name, ".") }

// IsEnded reports whether a device is a gate that was taken down.
func IsEnded(d devmapper.Device) bool { return isTop(d) && d.Target == devmapper.Dead }

// CanQueue reports whether a device has a table that can hold I/O.
func CanQueue(d devmapper.Device) bool {
	return d.Target == devmapper.Gate || d.Target == devmapper.Multipath
}

func hasJoiningLeg(d devmapper.Device) bool { return strings.HasSuffix(d.Name, roleJoin) }

// inherited reports whether a device is a dm-mirror that version 0.1.0 has created.
func inherited(d devmapper.Device) bool {
	return d.Target == devmapper.Mirror && !strings.HasSuffix(d.Name, roleMembers) && !hasJoiningLeg(d)
}

// stuck reports whether a process may have been killed while it waited for a dm-mirror's I/O. Such a device can get
// no other table, and stays until the node reboots.
func stuck(d devmapper.Device) bool { return inherited(d) && d.Interrupted }

// ErrStuck means that the device which pods use can lose legs, but can get none.
var ErrStuck = errors.New("it can get no other table")

// Devices are the gate of one volume and the devices below it, by name. The queues of the legs are not among them.
type Devices map[string]devmapper.Device

// Gate returns the device that pods use, or a zero device.
func (all Devices) Gate(s *record.State) devmapper.Device { return all[s.GateName()] }

// Contain reports whether matches is true for one of the devices.
func (all Devices) Contain(matches func(devmapper.Device) bool) bool {
	_, found := all.find(matches)
	return found
}

func (all Devices) find(matches func(devmapper.Device) bool) (devmapper.Device, bool) {
	for _, d := range all {
		if matches(d) {
			return d, true
		}
	}
	return devmapper.Device{}, false
}

// old returns the devices of earlier generations that can be removed.
func (all Devices) old(s *record.State) (found []devmapper.Device) {
	for name, d := range all {
		wanted := name == s.GateName() || name == MirrorName(s) || name == adapterName(s)
		if !wanted && !stuck(d) {
			found = append(found, d)
		}
	}
	return found
}
