package spdkdrive

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Prepare returns the drive with its store, and makes the store where the drive is
// blank. A drive with anything that DISTORT did not write is refused with storage.ErrForeign.
func (h *Host) Prepare(ctx context.Context, serial string) (store lvol.Store, err error) {
	err = h.do(ctx, serial, func(ctx context.Context) (err error) {
		store, err = h.prepare(ctx, serial)
		return err
	})
	return store, err
}

func (h *Host) prepare(ctx context.Context, serial string) (lvol.Store, error) {
	d, err := h.find(ctx, serial)
	if err != nil {
		return lvol.Store{}, err
	}
	if kernels := d.Bdev == "" && d.Name != ""; !kernels {
		if d, err = h.open(ctx, serial); err != nil {
			return lvol.Store{}, err
		}
		if store, err := h.store(ctx, d); err != nil || store != nil {
			return deref(store), err
		}
		// Only the kernel's tools tell whether it is blank.
		if err := h.giveBack(ctx, d); err != nil {
			return lvol.Store{}, err
		}
		if d, err = h.find(ctx, serial); err != nil {
			return lvol.Store{}, err
		}
		if d.Bdev != "" || d.Name == "" {
			return lvol.Store{}, fmt.Errorf("drive %q: %w: it was given back to the kernel, which does not show it yet", serial, nvmeof.ErrBusy)
		}
	}
	found := h.Prober.Probe(ctx, d)
	if found.Verdict != media.Blank && found.Verdict != media.Blobstore {
		return lvol.Store{}, found.Refusal(d.Serial)
	}
	if d, err = h.open(ctx, serial); err != nil {
		return lvol.Store{}, err
	}
	store, err := h.store(ctx, d)
	switch {
	case err == nil && store != nil:
		return *store, nil
	case err == nil && found.Verdict == media.Blank:
		return h.create(ctx, d)
	case err == nil:
		err = fmt.Errorf("drive %q: %w: %s, and SPDK loads no store from it", serial, storage.ErrDamaged, found.Message)
	}
	return lvol.Store{}, errors.Join(err, h.giveBack(ctx, d))
}

// create makes the store on a drive of which it is known that it is blank.
func (h *Host) create(ctx context.Context, d inventory.Drive) (lvol.Store, error) {
	h.changed(d.Serial)
	store, err := h.Volumes.EnsureStore(ctx, lvol.StoreSpec{Device: Device(d.Serial), Bdev: d.Bdev, Zero: true, MetadataPages: metadataPages(d.SizeBytes)})
	if err != nil {
		return lvol.Store{}, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	return store, nil
}

// metadataPages are enough for a full drive of the smallest volumes, up to a count. They stay within the
// 1 % of a drive that is not allocatable, and on a large drive are far fewer than SPDK's default, all of
// which it would read after a crash.
func metadataPages(driveBytes int64) uint64 {
	const (
		mostVolumes     = 4096 // snapshots included
		pagesEach       = 8    // its own, its last extent page, and the parts of a usual label
		clustersPerPage = 512
	)
	clusters := uint64(driveBytes) / lvol.ClusterBytes
	return pagesEach*min(clusters, mostVolumes) + clusters/clustersPerPage
}

// Release deletes DISTORT's empty store from the drive and gives the drive back to
// the kernel. It answers false, and leaves the drive where it is, if the store has
// volumes, which nobody asked to delete. A drive that is not in this node is given
// back already.
func (h *Host) Release(ctx context.Context, serial string) (released bool, err error) {
	err = h.do(ctx, serial, func(ctx context.Context) (err error) {
		released, err = h.release(ctx, serial)
		return err
	})
	return released, err
}

func (h *Host) release(ctx context.Context, serial string) (bool, error) {
	d, err := h.find(ctx, serial)
	if errors.Is(err, inventory.ErrNotFound) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	if d.Bdev == "" {
		if d.Name != "" && h.Prober.Probe(ctx, d).Verdict != media.Blobstore {
			return true, nil
		}
		if d, err = h.open(ctx, serial); err != nil {
			return false, err
		}
	}
	store, err := h.contents(ctx, d)
	if err != nil && !errors.Is(err, storage.ErrForeign) || len(store.Volumes) > 0 {
		return false, err
	}
	if store.UUID != "" {
		h.changed(serial)
		if err := h.deleteParts(ctx, store.labels); err != nil {
			return false, fmt.Errorf("drive %q: %w", serial, err)
		}
		switch err := h.Volumes.DeleteStore(ctx, store.UUID); {
		case errors.Is(err, lvol.ErrInUse):
			return false, nil
		case err != nil:
			return false, fmt.Errorf("drive %q: %w", serial, err)
		}
		// A target that has restarted has no store either, until it has the drive.
		if err := h.still(ctx, serial); err != nil {
			return false, err
		}
	}
	return true, h.giveBack(ctx, d)
}

func deref(s *lvol.Store) lvol.Store {
	if s == nil {
		return lvol.Store{}
	}
	return *s
}
