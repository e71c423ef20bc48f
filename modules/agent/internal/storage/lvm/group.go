package lvm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// unusedEnd keeps tenants away from the end of the drive, where tools look for the labels of md
// and ZFS.
const unusedEnd = 2 << 20

// ensureGroup returns the drive's group for this volume manager. One that is unfinished, or is
// another manager's and empty, is replaced.
func (s *session) ensureGroup(ctx context.Context, manager v1alpha1.VolumeManager) (*metadata, error) {
	m, err := s.readChecked(ctx)
	switch {
	case errors.Is(err, errNoLabel):
	case err != nil, m.manager == manager:
		return m, err
	case m.inUse():
		return nil, fmt.Errorf("drive %q: %w: it has logical volumes of volume manager %q, and keeps that layout until they are gone", s.drive.Serial, storage.ErrBusy, m.manager)
	default:
		if err := s.removeGroup(ctx, m); err != nil {
			return nil, err
		}
	}
	if err := s.createGroup(ctx, manager); err != nil {
		return nil, err
	}
	return s.read(ctx)
}

// inUse reports whether the group holds something. What the unfinished creation of a pool has left
// does not count.
func (m *metadata) inUse() bool {
	return slices.ContainsFunc(m.volumes, func(v volume) bool {
		return m.manager != "" || !strings.HasPrefix(v.name, "lvol") && !strings.HasPrefix(v.name, poolName+"_")
	})
}

func bytesArg(n int64) string { return strconv.FormatInt(n, 10) + "b" }

func (s *session) createGroup(ctx context.Context, manager v1alpha1.VolumeManager) error {
	d := s.drive
	allocatable := capacity.Allocatable(d.SizeBytes)
	if capacity.LVM(allocatable) == 0 {
		return fmt.Errorf("%w %q: %d bytes are too few for a volume group", storage.ErrNoSpace, d.Serial, d.SizeBytes)
	}
	err := s.Tables.Replace(ctx, d, func() error {
		return s.change(ctx, "pvcreate", "--uuid", d.PhysicalVolumeUUID(), "--norestorefile", "--metadatasize", bytesArg(firstExtent-1<<20),
			"--dataalignment", bytesArg(firstExtent), "--setphysicalvolumesize", s.usedSize(), "--yes", "--", d.Path)
	})
	if err != nil {
		return err
	}
	if err := s.Mapper.RemoveLinks(s.group); err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	if err := s.change(ctx, "vgcreate", "--physicalextentsize", bytesArg(capacity.Unit), "--setautoactivation", "n", "--", s.group, d.Path); err != nil {
		return err
	}
	if manager == v1alpha1.VolumeManagerLVMThin {
		size, metadata := capacity.LVM(allocatable), capacity.ThinMetadata(allocatable)
		if err := s.change(ctx, "lvcreate", "--type", "thin-pool", "--name", poolName, "--size", bytesArg(size), "--poolmetadatasize", bytesArg(metadata),
			"--chunksize", bytesArg(chunkSize(size, metadata)), "--zero", "y", "--discards", "passdown", "--yes", "--", s.group); err != nil {
			return err
		}
	}
	return s.change(ctx, "vgchange", "--addtag", managerTag+string(manager), "--", s.group)
}

// chunkSize is the smallest block of a thin pool, from 64 KiB on, for which the metadata has 128 bytes
// each: twice what LVM estimates, since snapshots copy mappings. It divides every volume's size.
func chunkSize(pool, metadata int64) int64 {
	chunk := int64(64 << 10)
	for chunk < capacity.Unit && pool/chunk*128 > metadata {
		chunk *= 2
	}
	return chunk
}

// removeGroup makes the drive blank. The group holds nothing.
func (s *session) removeGroup(ctx context.Context, m *metadata) error {
	if m.uuid != "" {
		deactivate := func() error { return s.change(ctx, "vgchange", "--activate", "n", "--", s.group) }
		err := deactivate()
		if err != nil && s.unmapPool(ctx) == nil { // a killed lvm may have left half of it
			err = deactivate()
		}
		if err != nil {
			return err
		}
	}
	return s.change(ctx, "pvremove", "--force", "--force", "--yes", "--", s.drive.Path)
}

// release removes the group unless it holds something.
func (s *session) release(ctx context.Context) (bool, error) {
	switch m, err := s.readChecked(ctx); {
	case errors.Is(err, errNoLabel), errors.Is(err, storage.ErrForeign):
		return true, nil
	case err != nil, m.inUse():
		return false, err
	default:
		return true, s.removeGroup(ctx, m)
	}
}
