package local

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/identity"
)

// Observation is one reading of all local devices. The zero value has none, and wants none.
type Observation struct {
	devices *Devices
	// uuids has the device-mapper UUID of each volume's local device. It is empty for one that was withdrawn.
	uuids map[types.UID]string
}

// Observe reads all local devices. It waits for no change.
func (d *Devices) Observe() (Observation, error) {
	if d == nil {
		return Observation{}, nil
	}
	names, err := d.mapper.Names(inventory.LocalPrefix)
	if err != nil {
		return Observation{}, err
	}
	o := Observation{devices: d, uuids: map[types.UID]string{}}
	for _, name := range names {
		device, _, err := d.mapper.Lookup(name)
		if err != nil {
			return Observation{}, err
		}
		if !d.passesIO(device) {
			device.UUID = ""
		}
		o.uuids[types.UID(strings.TrimPrefix(name, inventory.LocalPrefix))] = device.UUID
	}
	return o, nil
}

// Differences says how the local device of a volume has drifted. hostNQN and device are as for Devices.Grant.
func (o Observation) Differences(volume types.UID, hostNQN, device string) []string {
	wanted := ""
	if g := o.devices.Grant(hostNQN, device); g.HostNQN != "" {
		wanted = identity.LocalDeviceUUID(g.HostNQN)
	}
	switch uuid, exists := o.uuids[volume]; {
	case !exists && wanted != "":
		return []string{"the host on this node has no local device"}
	case uuid != "" && uuid != wanted:
		return []string{"no attachment has the local device " + uuid}
	}
	return nil
}
