package initiator

import (
	"context"
	"fmt"
	"path/filepath"
)

// Path is one connection of a subsystem, as sysfs shows it.
type Path struct {
	Controller string
	HostNQN    string
	Portal     Portal
	// State is the kernel's word, for example live or connecting.
	State string
}

// Live reports whether I/O can take the path.
func (p Path) Live() bool { return p.State == stateLive }

// String is for messages.
func (p Path) String() string { return fmt.Sprintf("%s %s %s", p.Controller, p.Portal, p.State) }

// Observe reads sysfs once: the device that has the identity and the paths of its
// subsystem, those that are going away or still being made left out. Without a device the error
// says why (*NotFoundError, ErrAmbiguous); the paths are there nevertheless. It
// sends nothing and cannot hang.
func (i *Initiator) Observe(id Identity) (Device, []Path, error) {
	device, controllers, err := i.observeBy(id, i.recallContents)
	return device, pathsOf(controllers), err
}

// Paths lists the paths of every subsystem that a host NQN of ours is connected to.
func (i *Initiator) Paths(isOurs func(hostNQN string) bool) ([]Path, error) {
	ours, err := i.allControllers(isOurs)
	if err != nil {
		return nil, fmt.Errorf("list controllers: %w", err)
	}
	return pathsOf(ours), nil
}

func pathsOf(controllers []controller) []Path {
	var paths []Path
	for _, c := range controllers {
		if !c.goingAway() && c.state != "" && c.portal != (Portal{}) {
			paths = append(paths, Path{Controller: c.name, HostNQN: c.hostNQN, Portal: c.portal, State: c.state})
		}
	}
	return paths
}

// ProbeBlock is Probe for a device that Observe does not return, because none of its controllers is live.
func (i *Initiator) ProbeBlock(ctx context.Context, b Block) error {
	return i.Probe(ctx, Device{Path: filepath.Join(i.dev, b.Name), Number: b.Number, Size: 1})
}

// Probe reads a block, to see that the target serves I/O now. A controller stays live for seconds
// after its link is lost, and on a standby export for as long as that lasts.
func (i *Initiator) Probe(ctx context.Context, d Device) error {
	return i.calls.Do(ctx, fmt.Sprintf("read %s (%s)", d.Path, d.Number), func() error { return i.kernel.ReadDevice(d.Path, d.Size) })
}
