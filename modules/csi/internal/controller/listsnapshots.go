package controller

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// ListSnapshots lists the snapshots that have been taken, oldest first.
func (s *Server) ListSnapshots(ctx context.Context, r *csi.ListSnapshotsRequest) (*csi.ListSnapshotsResponse, error) {
	want, err := request.ParseListSnapshots(r, s.namespace)
	if err != nil {
		return nil, toStatus(err)
	}
	var all v1alpha1.SnapshotList
	if err := s.client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, toStatus(fmt.Errorf("list Snapshots: %w", err))
	}
	at := func(o *v1alpha1.Snapshot) request.Position {
		return request.Position{Created: o.CreationTimestamp.Unix(), Name: o.Name}
	}
	// Of the copies of one snapshot, the first is listed.
	first := map[handle.Handle]*v1alpha1.Snapshot{}
	for i := range all.Items {
		o := &all.Items[i]
		switch h := snapshotHandle(o); {
		case want.Nothing, o.Status.BackendGUID == "", h.Kind == handle.MirrorSnapshot && v1alpha1.Deleting(o):
		case want.Snapshot != nil && *want.Snapshot != h:
		case want.Source != nil && want.Source.UID != sourceHandle(o).UID:
		case first[h] == nil || at(o).Compare(at(first[h])) < 0:
			first[h] = o
		}
	}
	listed := slices.SortedFunc(maps.Values(first), func(a, b *v1alpha1.Snapshot) int { return at(a).Compare(at(b)) })
	listed = slices.DeleteFunc(listed, func(o *v1alpha1.Snapshot) bool { return at(o).Compare(want.Page.After) <= 0 })
	most := maxPage
	if want.Page.Max > 0 {
		most = min(most, want.Page.Max)
	}
	response := &csi.ListSnapshotsResponse{}
	if len(listed) > most {
		listed = listed[:most]
		response.NextToken = at(listed[most-1]).String()
	}
	for _, o := range listed {
		described := describeSnapshot(o)
		nameSourcesAs([]string{r.GetSourceVolumeId()}, described)
		response.Entries = append(response.Entries, &csi.ListSnapshotsResponse_Entry{Snapshot: described})
	}
	return response, nil
}

// GetSnapshot describes one snapshot as ListSnapshots does.
func (s *Server) GetSnapshot(ctx context.Context, r *csi.GetSnapshotRequest) (*csi.GetSnapshotResponse, error) {
	h, err := request.ParseSnapshotID(r.GetSnapshotId())
	if err != nil && !errors.Is(err, request.ErrNoSnapshot) {
		return nil, toStatus(err)
	}
	if err != nil {
		return nil, toStatus(refusef(errNotFound, "%v", err))
	}
	copies, err := s.existingCopies(ctx, h)
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.GetSnapshotResponse{Snapshot: describeSnapshot(copies[0])}, nil
}
