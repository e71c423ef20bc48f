package spdkdrive

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
)

// Probe says what is on a drive: SPDK does for its own, the kernel's tools for others.
func (h *Host) Probe(ctx context.Context, d inventory.Drive) media.Finding {
	if d.Bdev == "" {
		return h.Prober.Probe(ctx, d)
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

// Contents says what the store on a drive that SPDK has holds.
func (h *Host) Contents(ctx context.Context, d inventory.Drive) (drive.Contents, error) {
	store, err := h.contents(ctx, d)
	if err != nil {
		return drive.Contents{}, err
	}
	out := drive.Contents{LargestFree: store.Unpromised()}
	for _, v := range store.Volumes {
		out.Volumes = append(out.Volumes, drive.Volume{UUID: v.UUID, Name: v.Name, SizeBytes: int64(v.SizeBytes), StoreUUID: store.UUID})
	}
	return out, nil
}
