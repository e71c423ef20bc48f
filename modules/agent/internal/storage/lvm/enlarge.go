package lvm

import (
	"context"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// usedSize is that of the physical volume.
func (s *session) usedSize() string {
	return bytesArg((s.drive.SizeBytes - unusedEnd) / capacity.Unit * capacity.Unit)
}

// Enlarge implements drive.Enlarger.
func (l *Driver) Enlarge(ctx context.Context, d inventory.Drive) error {
	s := l.host.on(d)
	_, err := locked(ctx, s, func(ctx context.Context) (struct{}, error) { return struct{}{}, s.enlarge(ctx) })
	return err
}

// enlarge changes the size that it decides by last, so that the next call finishes after a crash.
func (s *session) enlarge(ctx context.Context) error {
	allocatable := capacity.Allocatable(s.drive.SizeBytes)
	m, err := s.readChecked(ctx)
	if err != nil || m.manager == "" || m.size >= capacity.LVM(allocatable) {
		return err
	}
	if err := s.change(ctx, "pvresize", "--setphysicalvolumesize", s.usedSize(), "--yes", "--", s.drive.Path); err != nil || m.manager != v1alpha1.VolumeManagerLVMThin {
		return err
	}
	// What is neither free nor the pool's data is its metadata, and the spare of that.
	if metadata := capacity.ThinMetadata(allocatable); m.allocated-m.size < 2*metadata {
		if err := s.change(ctx, "lvextend", "--poolmetadatasize", bytesArg(metadata), "--", s.group+"/"+poolName); err != nil {
			return err
		}
	}
	return s.extend(ctx, poolName, capacity.LVM(allocatable))
}
