package gpt

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Driver stores each volume in a GPT partition. It finds a partition by its drive's serial number
// and its UUID, and takes device names from the kernel each time, because they change.
type Driver struct {
	cache  client.Reader
	drives inventory.Drives
	tables Partitioner
	known  positions
}

var _ drive.Driver = (*Driver)(nil)

// NewDriver returns a Driver. The cache has objects.Indexes.
func NewDriver(cache client.Reader, drives inventory.Drives, tables Partitioner) *Driver {
	return &Driver{cache: cache, drives: drives, tables: tables}
}

// Drive implements drive.Driver.
func (g *Driver) Drive(ctx context.Context, serial string) (inventory.Drive, error) {
	return drive.OfKernel(g.drives.Scan(ctx), serial)
}

// Find implements storage.Driver.
func (g *Driver) Find(ctx context.Context, v v1alpha1.Slice) (storage.Device, error) {
	d, err := g.Drive(ctx, drive.Serial(v))
	if err != nil {
		return storage.Device{}, err
	}
	found, err := g.find(ctx, d, drive.ID(drive.Partition(v)))
	return deviceOf(found, d), err
}

func deviceOf(v drive.Volume, d inventory.Drive) storage.Device {
	return storage.Device{ID: v.UUID, Name: v.Name, Path: v.DevicePath, SizeBytes: v.SizeBytes, BlockBytes: d.BlockBytes, Zeroed: v.Zeroed}
}

func (g *Driver) find(ctx context.Context, d inventory.Drive, uuid string) (drive.Volume, error) {
	if known, ok := g.known.get(d.Serial, uuid); ok && !known.stale {
		parts, err := g.drives.Partitions(d.Name, known.Number)
		if err != nil {
			return drive.Volume{}, err
		}
		if v, ok := known.confirm(parts); ok {
			return v, nil
		}
		g.Invalidate(d.Serial)
	}
	v, err := g.readTable(ctx, d, uuid)
	if err != nil {
		g.known.remove(d.Serial, uuid)
	}
	return v, err
}

func (g *Driver) readTable(ctx context.Context, d inventory.Drive, uuid string) (drive.Volume, error) {
	all, err := g.tables.List(ctx, d)
	if errors.Is(err, ErrNotInitialised) {
		return drive.Volume{}, fmt.Errorf("%w: partition %s: drive %q is blank", storage.ErrLost, uuid, d.Serial)
	}
	if err != nil {
		return drive.Volume{}, err
	}
	i := slices.IndexFunc(all, func(v drive.Volume) bool { return v.UUID == uuid })
	if i < 0 {
		return drive.Volume{}, fmt.Errorf("%w: drive %q has no partition %s", storage.ErrLost, d.Serial, uuid)
	}
	if v := all[i]; v.DevicePath == "" {
		// It is in the table, so Create only adds it to the kernel.
		return g.create(ctx, d, drive.Spec{UUID: v.UUID, Name: v.Name, SizeBytes: v.SizeBytes})
	}
	g.known.set(d.Serial, all...)
	return all[i], nil
}

// Create implements storage.Driver. The drive must be blank or have DISTORT's table.
func (g *Driver) Create(ctx context.Context, v v1alpha1.Slice, from *objects.Source) (storage.Device, error) {
	if from != nil {
		return storage.Device{}, fmt.Errorf("restoring or cloning a partition is %w", storage.ErrUnsupported)
	}
	d, err := g.Drive(ctx, drive.Serial(v))
	if err != nil {
		return storage.Device{}, err
	}
	spec := drive.SpecOf(drive.Partition(v))
	created, err := g.create(ctx, d, spec)
	if errors.Is(err, ErrNotInitialised) {
		if err = g.tables.Init(ctx, d); err == nil {
			created, err = g.create(ctx, d, spec)
		}
	}
	if errors.Is(err, storage.ErrConflict) {
		// An agent created it and crashed, and the volume was expanded since.
		if existing, missing := g.find(ctx, d, spec.UUID); missing == nil && existing.SizeBytes < spec.SizeBytes {
			created, err = existing, nil
		}
	}
	return deviceOf(created, d), err
}

func (g *Driver) create(ctx context.Context, d inventory.Drive, s drive.Spec) (drive.Volume, error) {
	v, err := g.tables.Create(ctx, d, s)
	if err != nil {
		return drive.Volume{}, err
	}
	g.known.set(d.Serial, v)
	return v, nil
}

// Expand implements storage.Driver. A partition can only take the free space right behind it.
func (g *Driver) Expand(ctx context.Context, v v1alpha1.Slice) (int64, error) {
	d, err := g.Drive(ctx, drive.Serial(v))
	if err != nil {
		return 0, err
	}
	p := drive.Partition(v)
	expanded, err := g.tables.Grow(ctx, d, drive.SpecOf(p), drive.PendingBeside(g.cache, p))
	if err != nil {
		return 0, err
	}
	g.known.set(d.Serial, expanded)
	return expanded.SizeBytes, nil
}

// Relabel implements storage.Labeler.
func (g *Driver) Relabel(ctx context.Context, v v1alpha1.Slice) (string, error) {
	d, err := g.Drive(ctx, drive.Serial(v))
	if err != nil {
		return "", err
	}
	return g.tables.Relabel(ctx, d, drive.ID(drive.Partition(v)), func(text string) string { return medium.Relabel(text, v) })
}

// Delete implements storage.Driver.
func (g *Driver) Delete(ctx context.Context, v v1alpha1.Slice) error {
	d, err := g.Drive(ctx, drive.Serial(v))
	if err != nil {
		return err
	}
	uuid := drive.ID(drive.Partition(v))
	g.known.remove(d.Serial, uuid)
	return g.tables.Delete(ctx, d, uuid)
}

// Scan implements storage.Driver. It compares the kernel's partitions with the cached positions.
func (g *Driver) Scan(ctx context.Context) storage.Lookup {
	scan, parts := g.drives.Scan(ctx), map[string][]inventory.Partition{}
	return func(v v1alpha1.Slice) (string, error) {
		d, err := drive.OfKernel(scan, drive.Serial(v))
		if err != nil {
			return "", err
		}
		if _, read := parts[d.Name]; !read {
			list, err := g.drives.Partitions(d.Name)
			if err != nil {
				return "", err
			}
			parts[d.Name] = list
		}
		uuid := drive.ID(drive.Partition(v))
		if known, ok := g.known.get(d.Serial, uuid); ok {
			if found, ok := known.confirm(parts[d.Name]); ok {
				return found.DevicePath, nil
			}
		}
		return "", fmt.Errorf("the kernel does not show partition %s of drive %q where it was", uuid, d.Serial)
	}
}

// Enlarge implements drive.Enlarger.
func (g *Driver) Enlarge(ctx context.Context, d inventory.Drive) error { return g.tables.Init(ctx, d) }

// Release implements drive.Driver. The kernel keeps its drives, so there is nothing to do.
func (*Driver) Release(context.Context, v1alpha1.Slice) (bool, error) { return true, nil }

// Invalidate implements drive.Driver.
func (g *Driver) Invalidate(serial string) { g.known.invalidate(serial) }

// Manages implements drive.Driver.
func (*Driver) Manages(d inventory.Drive, found media.Verdict) bool {
	return d.Bdev == "" && found != media.VolumeGroup && found != media.Store
}

// List implements drive.Driver.
func (g *Driver) List(ctx context.Context, d inventory.Drive, found media.Verdict) (drive.Contents, error) {
	return g.tables.Contents(ctx, d, found == media.Blank)
}

// Describe implements drive.Driver.
func (g *Driver) Describe(_ context.Context, d inventory.Drive, volumes []drive.Volume) (all []v1alpha1.Orphan, _ error) {
	for _, v := range volumes {
		o, err := g.tables.Describe(d, v)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return all, nil
}

// Changes implements drive.Driver.
func (g *Driver) Changes(serial string) uint64 { return g.tables.Changes(serial) }
