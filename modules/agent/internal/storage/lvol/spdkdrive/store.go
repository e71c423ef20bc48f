package spdkdrive

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Store is one read of DISTORT's store on a drive; the zero value is a drive without
// one.
type Store struct {
	lvol.Store
	// Volumes are all that it holds, snapshots included.
	Volumes []lvol.Volume
	// labels are the parts of their labels.
	labels []lvol.Volume
}

// Find returns the volume or snapshot with this UUID, or where none was recorded yet
// the one with this name.
func (s Store) Find(uuid, name string) (lvol.Volume, bool) {
	for _, v := range s.Volumes {
		if v.UUID == uuid || uuid == "" && v.Name == name {
			return v, true
		}
	}
	return lvol.Volume{}, false
}

// Unpromised is the space in bytes that stays free when every volume has been written
// whole. SPDK's own count leaves out what thin volumes, and those with snapshots, may
// still take; a write that finds no cluster fails with an I/O error.
func (s Store) Unpromised() int64 {
	free := int64(s.TotalBytes())
	for _, v := range s.Volumes {
		free -= int64(v.SizeBytes)
	}
	return max(0, free)
}

// contents reads the store on a drive that SPDK has.
func (h *Host) contents(ctx context.Context, d inventory.Drive) (Store, error) {
	store, err := h.store(ctx, d)
	if err != nil || store == nil {
		return Store{}, err
	}
	all, err := h.Volumes.List(ctx)
	out := Store{Store: *store}
	for _, v := range all {
		switch {
		case v.StoreUUID != store.UUID:
		case IsLabel(v.Name):
			out.labels = append(out.labels, v)
		default:
			out.Volumes = append(out.Volumes, v)
		}
	}
	return out, err
}

// Change runs change as the only one of the drive's store, and gives it what the store
// holds. As with Read, SPDK has the drive all the while: what the store does not show
// is not on the drive.
func (h *Host) Change(ctx context.Context, serial string, change func(context.Context, Store) error) error {
	return h.do(ctx, serial, func(ctx context.Context) error {
		d, err := h.open(ctx, serial)
		if err != nil {
			return err
		}
		store, err := h.contents(ctx, d)
		if err != nil {
			return err
		}
		if err := h.still(ctx, serial); err != nil {
			return err
		}
		defer h.changed(serial)
		if err := change(ctx, store); err != nil {
			return fmt.Errorf("drive %q: %w", serial, err)
		}
		return h.still(ctx, serial)
	})
}
