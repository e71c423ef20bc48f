package controller

import (
	"context"
	"errors"
	"fmt"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// CreateSnapshot creates the Snapshot of the request's name, or finds the one that an
// earlier call has created, and waits until it is taken.
func (s *Server) CreateSnapshot(ctx context.Context, r *csi.CreateSnapshotRequest) (*csi.CreateSnapshotResponse, error) {
	want, err := request.ParseCreateSnapshot(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Snapshot(want.ObjectName)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	snapshot, err := s.snapshotter.Create(ctx, want)
	if err != nil {
		return nil, toStatus(fmt.Errorf("create snapshot %q: %w", want.Name, err))
	}
	return &csi.CreateSnapshotResponse{Snapshot: describeSnapshot(snapshot, r.GetSourceVolumeId())}, nil
}

// DeleteSnapshot deletes the Snapshot and waits until it is gone. What was restored from it stays.
func (s *Server) DeleteSnapshot(ctx context.Context, r *csi.DeleteSnapshotRequest) (*csi.DeleteSnapshotResponse, error) {
	h, err := request.ParseSnapshotID(r.GetSnapshotId())
	if errors.Is(err, request.ErrNoSnapshot) {
		return &csi.DeleteSnapshotResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.locks.Snapshot(h.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.snapshotter.Delete(ctx, h); err != nil {
		return nil, toStatus(fmt.Errorf("delete snapshot %s: %w", h, err))
	}
	return &csi.DeleteSnapshotResponse{}, nil
}

// ListSnapshots lists the snapshots that have been taken, oldest first.
func (s *Server) ListSnapshots(ctx context.Context, r *csi.ListSnapshotsRequest) (*csi.ListSnapshotsResponse, error) {
	want, err := request.ParseListSnapshots(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	listed, next, err := s.snapshots.List(ctx, want)
	if err != nil {
		return nil, toStatus(err)
	}
	response := &csi.ListSnapshotsResponse{NextToken: next}
	for _, o := range listed {
		response.Entries = append(response.Entries, &csi.ListSnapshotsResponse_Entry{Snapshot: describeSnapshot(o, r.GetSourceVolumeId())})
	}
	return response, nil
}

// GetSnapshot describes one snapshot as ListSnapshots does.
func (s *Server) GetSnapshot(ctx context.Context, r *csi.GetSnapshotRequest) (*csi.GetSnapshotResponse, error) {
	h, err := request.ParseSnapshotID(r.GetSnapshotId())
	if errors.Is(err, request.ErrNoSnapshot) {
		return nil, toStatus(refusal.Newf(refusal.ErrNotFound, "%v", err))
	}
	if err != nil {
		return nil, toStatus(err)
	}
	objects, err := s.snapshots.Objects(ctx, h)
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.GetSnapshotResponse{Snapshot: describeSnapshot(objects[0])}, nil
}
