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
	Relabel(name string, r devmapper.Region, label string) error
	Written(name string, r devmapper.Region) (devmapper.Writes, error)
	TotalWritten(name string) (uint64, error)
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
	name, wanted := c.mapping(volume, device), label(request.ID, cache)
	left, err := c.deleteRegions(name, wanted, label(request.Keep, cache))
	if errors.Is(err, unix.ENXIO) {
		return false, nil
	} else if err != nil || slices.Contains(left, wanted) {
		return err == nil, err
	}
	size, err := c.Mapper.SizeOf(device)
	if err != nil {
		return false, err
	}
	if err := c.Mapper.AddRegion(name, wanted, size); err != nil {
		return false, err
	}
	if err := c.recordBaseline(name, wanted); err != nil {
		return false, err
	}
	return true, nil
}

// deleteRegions keeps only the regions that have one of these labels and a baseline. It returns their labels.
func (c *Counters) deleteRegions(name string, keep ...string) (left []string, _ error) {
	regions, err := c.Mapper.Regions(name)
	for _, r := range regions {
		region, hasBaseline := parseRegion(r)
		if hasBaseline && slices.Contains(keep, region.label) {
			left = append(left, region.label)
		} else {
			err = errors.Join(err, c.Mapper.DeleteRegion(name, r))
		}
	}
	return left, err
}

// find returns the region that has this label and a baseline.
func (c *Counters) find(name, label string) (baselined, bool) {
	regions, _ := c.Mapper.Regions(name) // there may be no such mapping
	for _, r := range regions {
		region, hasBaseline := parseRegion(r)
		if hasBaseline && region.label == label {
			return region, true
		}
	}
	return baselined{}, false
}

// Unchanged returns the largest ranges that were not written since a checkpoint. There is none if its counters are gone,
// or if they may have been cleared.
func (c *Counters) Unchanged(volume types.UID, device, cache, checkpoint string) ([]v1alpha1.ByteRange, error) {
	if c == nil {
		return nil, nil
	}
	name := c.mapping(volume, device)
	region, found := c.find(name, label(checkpoint, cache))
	if !found {
		return nil, nil
	}
	areas, err := c.writtenAreas(name, region)
	if err != nil {
		return nil, err
	}
	if again, _ := c.find(name, region.label); again != region {
		return nil, nil // its ID may have gone to new counters
	}
	var unchanged storage.HoleList
	for i, written := range areas {
		if written {
			_ = unchanged.Allocated(int64(i)*region.Area, region.Area) // they are in order
		}
	}
	return unchanged.Finish(min(region.Size, int64(len(areas))*region.Area)), nil
}
