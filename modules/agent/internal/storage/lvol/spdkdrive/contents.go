package spdkdrive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Probe says what is on a drive: SPDK does for its own, the kernel's tools for others.
func (h *Host) Probe(ctx context.Context, d inventory.Drive) media.Finding {
	if d.Bdev == "" {
		found := h.Prober.Probe(ctx, d)
		if found.Verdict == media.Blobstore && found.StoreName == StoreName(d.Serial) {
			found.Verdict, found.Message = media.Store, "the drive has DISTORT's logical volume store "+found.StoreName
		}
		return found
	}
	store, err := h.store(ctx, d)
	switch {
	case errors.Is(err, storage.ErrForeign):
		return media.Finding{Verdict: media.Foreign, Message: err.Error()}
	case err != nil:
		return media.Finding{Verdict: media.Unreadable, Err: err, Message: "the drive cannot be read through SPDK: " + err.Error()}
	case store == nil:
		return media.Finding{Verdict: media.Blank, Message: "SPDK has the drive and finds no logical volume store on it"}
	}
	return media.Finding{Verdict: media.Distort, Message: fmt.Sprintf("the drive has DISTORT's logical volume store %s (%s)", store.Name, store.UUID)}
}

// read reads the store on a drive. Only SPDK can, so it takes a drive with DISTORT's store from the
// kernel, which has it after a reboot.
func (h *Host) read(ctx context.Context, d inventory.Drive) (Store, error) {
	if d.Bdev != "" {
		return h.contents(ctx, d)
	}
	attached := make(chan inventory.Drive, 1)
	err := h.do(ctx, d.Serial, func(ctx context.Context) error {
		now, err := h.find(ctx, d.Serial)
		if err == nil && now.Bdev == "" && h.Probe(ctx, now).Verdict != media.Store {
			err = fmt.Errorf("drive %q: %w: its logical volume store is gone", d.Serial, storage.ErrForeign)
		}
		if err == nil {
			now, err = h.open(ctx, d.Serial)
		}
		attached <- now
		return err
	})
	if err != nil {
		return Store{}, err
	}
	return h.contents(ctx, <-attached)
}

// Describe is drive.Driver.Describe.
func (h *Host) Describe(ctx context.Context, d inventory.Drive, volumes []drive.Volume) (all []v1alpha1.Orphan, _ error) {
	store, err := h.read(ctx, d)
	if err != nil {
		return nil, err
	}
	for _, v := range volumes {
		o := v.Orphan(backend.Lvol, store.Label(v.Name))
		if identity.IsSnapshotID(v.Name) {
			o.Source = store.sourceOf(v.Name)
		}
		all = append(all, o)
	}
	return all, nil
}

// sourceOf names the volume of a snapshot: SPDK makes that a clone of its newest snapshot, and each
// snapshot a clone of the one before. Copies are inflated, and so are no clones.
func (s Store) sourceOf(name string) string {
	for range s.Volumes {
		i := slices.IndexFunc(s.Volumes, func(v lvol.Volume) bool { return v.Origin == name })
		if i < 0 {
			break
		}
		if name = s.Volumes[i].Name; identity.IsExternalID(name) {
			return name
		}
	}
	return ""
}

// Contents says what the store on a drive holds.
func (h *Host) Contents(ctx context.Context, d inventory.Drive) (drive.Contents, error) {
	store, err := h.read(ctx, d)
	if err != nil {
		return drive.Contents{}, err
	}
	out := drive.Contents{LargestFree: store.Unpromised()}
	for _, v := range store.Volumes {
		out.Volumes = append(out.Volumes, drive.Volume{UUID: v.UUID, Name: v.Name, SizeBytes: int64(v.SizeBytes), StoreUUID: store.UUID})
	}
	return out, nil
}
