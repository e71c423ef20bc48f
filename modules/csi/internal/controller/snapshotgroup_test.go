package controller_test

import (
	"context"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

func (h *harness) groupWithin(ctx context.Context, volumes ...string) (*csi.VolumeGroupSnapshot, error) {
	r, err := h.CreateVolumeGroupSnapshot(ctx, &csi.CreateVolumeGroupSnapshotRequest{Name: "group", SourceVolumeIds: volumes})
	return r.GetGroupSnapshot(), err
}

func (h *harness) deleteGroup(id string, snapshots ...string) error {
	_, err := h.DeleteVolumeGroupSnapshot(h.within(enough), &csi.DeleteVolumeGroupSnapshotRequest{GroupSnapshotId: id, SnapshotIds: snapshots})
	return err
}

func (h *harness) wantSnapshots(n int) {
	h.t.Helper()
	var all v1alpha1.SnapshotList
	h.must(server.Client().List(h.within(enough), &all))
	if len(all.Items) != n {
		h.t.Errorf("%d Snapshots, want %d", len(all.Items), n)
	}
}

func TestAGroupSnapshotIsCreatedOnceAndDeletedWhole(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{RefuseSnapshot: v1alpha1.ReasonSourceNotReady})
	a, b := h.created("pvc-1", pool), h.created("pvc-2", pool)
	_, err := h.groupWithin(h.untilIdle(), a, b)
	wantError(t, err, codes.DeadlineExceeded)
	h.stub.Become(controlplanetest.Behaviour{Pools: true})
	group, err := h.groupWithin(h.within(enough), b, a)
	h.must(err)
	id, members := group.GetGroupSnapshotId(), group.GetSnapshots()
	if len(members) != 2 || !group.GetReadyToUse() || !group.GetCreationTime().IsValid() ||
		members[0].GetSourceVolumeId() != a || members[1].GetSourceVolumeId() != b || members[1].GetGroupSnapshotId() != id {
		t.Fatalf("got %v", group)
	}
	h.requests.Take()
	again, err := h.groupWithin(h.within(enough), a, b)
	h.must(err)
	read, err := h.GetVolumeGroupSnapshot(h.within(enough), &csi.GetVolumeGroupSnapshotRequest{GroupSnapshotId: id})
	h.must(err)
	if h.wantRequests(); !proto.Equal(again, group) || !proto.Equal(read.GetGroupSnapshot(), group) {
		t.Errorf("created again %v, read %v", again, read)
	}
	_, err = h.groupWithin(h.within(enough), a)
	wantError(t, err, codes.AlreadyExists)
	h.created("pvc-3", pool, fromSnapshot(members[1].GetSnapshotId()))

	wantError(t, h.deleteSnapshot(members[0].GetSnapshotId()), codes.InvalidArgument, id)
	wantError(t, h.deleteGroup(id, members[0].GetSnapshotId()), codes.InvalidArgument, members[1].GetSnapshotId())
	h.must(h.deleteGroup(h.handleWith(id, otherLife)))
	h.wantSnapshots(2)
	for range 2 {
		h.must(h.deleteGroup(id, members[0].GetSnapshotId(), members[1].GetSnapshotId()))
	}
	h.wantSnapshots(0)
	_, err = h.GetVolumeGroupSnapshot(h.within(enough), &csi.GetVolumeGroupSnapshotRequest{GroupSnapshotId: id})
	wantError(t, err, codes.NotFound)
}

func TestAGroupThatCannotBeAtomicIsRefusedAndLeavesNothing(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	a, b := h.created("pvc-1", pool), h.created("pvc-2", pool)
	partition := h.created("pvc-3")
	for name, c := range map[string]struct {
		agent controlplanetest.Behaviour
		other string
		code  codes.Code
		says  string
	}{
		"a partition":     {other: partition, code: codes.FailedPrecondition, says: "which has no snapshots"},
		"no such volume":  {other: h.handleWith(b, otherLife), code: codes.NotFound, says: "pvc-2"},
		"an older agent":  {controlplanetest.Behaviour{IgnoreGroups: true}, b, codes.FailedPrecondition, "takes no group snapshots"},
		"no space":        {controlplanetest.Behaviour{RefuseSnapshot: v1alpha1.ReasonNoSpace}, b, codes.FailedPrecondition, "NoSpace"},
		"a part was lost": {controlplanetest.Behaviour{RefuseSnapshot: v1alpha1.ReasonGroupBroken}, b, codes.FailedPrecondition, "GroupBroken"},
	} {
		t.Log(name)
		c.agent.Pools = true
		h.stub.Become(c.agent)
		_, err := h.groupWithin(h.within(enough), a, c.other)
		wantError(t, err, c.code, c.says)
		h.wantSnapshots(0)
	}
}
