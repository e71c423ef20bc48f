package counters

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

func frontOf(volume types.UID) string { return inventory.FrontPrefix + string(volume) }

// Serving is what the target exports for a volume now.
type Serving struct {
	Device string
	// Hosts: some are admitted. Another device would interrupt their I/O.
	Hosts bool
}

// Front returns the node that is exported to the hosts of a replica on this device. Calls about one volume's front must not overlap.
func (c *Counters) Front(ctx context.Context, volume types.UID, device string, serving func() (Serving, error)) (string, error) {
	if c == nil || c.Mapper.NameOf(device) != "" {
		return device, nil
	}
	name := frontOf(volume)
	front, exists, err := c.Mapper.Find(name)
	if err != nil || exists && c.Mapper.Below(front.Path) == device {
		return front.Path, cmp.Or(err, c.follow(name, front))
	}
	now, err := serving()
	if err != nil {
		return "", err
	}
	// A front that is exported gets no other device, which hosts would reach that are about to be fenced.
	if undisturbed := now.Device != device || !now.Hosts; !c.Off && undisturbed && (!exists || now.Device != front.Path) {
		path, err := c.create(name, device)
		if err == nil {
			return path, nil
		}
		log.FromContext(ctx).Error(err, "the writes to a replica are not counted", "device", device)
	}
	if exists {
		_, err = c.deleteRegions(name) // they would miss writes from now on
	}
	return device, err
}

func (c *Counters) create(name, device string) (string, error) {
	size, err := c.Mapper.SizeOf(device)
	if err == nil {
		err = c.Mapper.Map(name, device, size)
	}
	if err != nil {
		return "", err
	}
	front, exists, err := c.Mapper.Find(name)
	if !exists {
		return "", cmp.Or(err, fmt.Errorf("%s was removed", name))
	}
	return front.Path, nil
}

// follow gives a front the size of its device.
func (c *Counters) follow(name string, front devmapper.Device) error {
	device := c.Mapper.Below(front.Path)
	if device == "" {
		return nil
	}
	size, err := c.Mapper.SizeOf(device)
	if err != nil || size == front.SizeBytes {
		return err
	}
	return c.Mapper.Map(name, device, size)
}

// withFront calls use if the volume has one.
func (c *Counters) withFront(volume types.UID, use func(name string, front devmapper.Device) error) error {
	if c == nil {
		return nil
	}
	front, exists, err := c.Mapper.Find(frontOf(volume))
	if !exists {
		return err
	}
	return use(frontOf(volume), front)
}

// Expand is called when the volume's device has grown.
func (c *Counters) Expand(volume types.UID) error { return c.withFront(volume, c.follow) }

// Holds reports whether the volume has a front that holds its device.
func (c *Counters) Holds(volume types.UID) (holds bool) {
	_ = c.withFront(volume, func(_ string, front devmapper.Device) error {
		holds = len(front.Below) > 0
		return nil
	})
	return holds
}

// Release frees the device of a front that is not exported, and keeps its counters.
func (c *Counters) Release(volume types.UID) error {
	return c.withFront(volume, func(name string, front devmapper.Device) error {
		if len(front.Below) == 0 {
			return nil
		}
		return c.Mapper.Map(name, "", front.SizeBytes)
	})
}

// Remove removes a front that is not exported.
func (c *Counters) Remove(ctx context.Context, volume types.UID) error {
	if c == nil {
		return nil
	}
	return c.Mapper.Remove(ctx, frontOf(volume))
}

// Behind returns the device of a front, and any other node as it is.
func (c *Counters) Behind(node string) string {
	if c == nil || !strings.HasPrefix(filepath.Base(node), "dm-") || !strings.HasPrefix(c.Mapper.NameOf(node), inventory.FrontPrefix) {
		return node
	}
	return cmp.Or(c.Mapper.Below(node), node)
}
