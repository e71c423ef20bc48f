// Package counters counts the writes to each area of a replica since a checkpoint. After a crash of the node that
// holds the volume, only those areas need to be compared.
//
// The counters are those of dm-stats, so they outlive the agent. A logical volume has them itself. A partition or a zvol
// is exported through a linear mapping, its front, while a host is admitted. Otherwise the front only keeps the
// counters, and the device is free for an administrator's repair.
package counters

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"golang.org/x/sys/unix"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Mapper has the effects; devmapper.Host is the real one.
type Mapper interface {
	Find(name string) (devmapper.Device, bool, error)
	NameOf(device string) string
	SizeOf(device string) (int64, error)
	Below(device string) string
	Map(name, device string, size int64) error
	Remove(ctx context.Context, name string) error
	Regions(name string) ([]devmapper.Region, error)
	AddRegion(name, label string, size int64) error
	DeleteRegion(name string, r devmapper.Region) error
	Written(name string, r devmapper.Region) ([]bool, error)
}

// Counters are those of one node. A nil *Counters counts nothing.
type Counters struct {
	Mapper Mapper
	// Off creates no further fronts and counters.
	Off bool
}

// mapping names the one that has the counters of a volume on this device.
func (c *Counters) mapping(volume types.UID, device string) string {
	return cmp.Or(c.Mapper.NameOf(device), frontOf(volume))
}

// label has the ID of the volume's write cache too. Counters say nothing about writes that a cache has lost.
func label(checkpoint, cache string) string { return checkpoint + "@" + cache }

// Begin creates the counters of a checkpoint, and reports whether the volume can have any. It may be repeated.
func (c *Counters) Begin(volume types.UID, device, cache string, request v1alpha1.CheckpointRequest) (bool, error) {
	if c == nil || c.Off {
		return false, nil
	}
	name := c.mapping(volume, device)
	left, err := c.deleteRegions(name, label(request.ID, cache), label(request.Keep, cache))
	if errors.Is(err, unix.ENXIO) {
		return false, nil
	} else if err != nil || slices.Contains(left, label(request.ID, cache)) {
		return err == nil, err
	}
	size, err := c.Mapper.SizeOf(device)
	if err == nil {
		err = c.Mapper.AddRegion(name, label(request.ID, cache), size)
	}
	return err == nil, err
}

// deleteRegions returns the labels of those that are left.
func (c *Counters) deleteRegions(name string, keep ...string) (left []string, _ error) {
	regions, err := c.Mapper.Regions(name)
	for _, r := range regions {
		if slices.Contains(keep, r.Label) {
			left = append(left, r.Label)
		} else {
			err = errors.Join(err, c.Mapper.DeleteRegion(name, r))
		}
	}
	return left, err
}

// Unchanged returns the largest ranges that were not written since a checkpoint. There is none if its counters are gone.
func (c *Counters) Unchanged(volume types.UID, device, cache, checkpoint string) ([]v1alpha1.ByteRange, error) {
	if c == nil {
		return nil, nil
	}
	name := c.mapping(volume, device)
	find := func() devmapper.Region {
		regions, _ := c.Mapper.Regions(name) // there may be no such mapping
		if i := slices.IndexFunc(regions, func(r devmapper.Region) bool { return r.Label == label(checkpoint, cache) }); i >= 0 {
			return regions[i]
		}
		return devmapper.Region{}
	}
	region := find()
	if region.Size == 0 {
		return nil, nil
	}
	areas, err := c.Mapper.Written(name, region)
	if err != nil || find() != region { // its ID may have gone to new counters
		return nil, err
	}
	var unchanged storage.HoleList
	for i, written := range areas {
		if written {
			_ = unchanged.Allocated(int64(i)*region.Area, region.Area) // they are in order
		}
	}
	return unchanged.Finish(min(region.Size, int64(len(areas))*region.Area)), nil
}
