package controller_test

import (
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

func withManager(name string) func(*csi.CreateVolumeRequest) {
	return func(r *csi.CreateVolumeRequest) { r.Parameters["volume-manager"] = name }
}

func TestOnlyThinLogicalVolumesHaveSnapshots(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	_, err := h.snapshot("snap-1", h.created("linear", withManager("LVM")))
	wantError(t, err, codes.InvalidArgument, `volume-manager "lvm" are`, `volume-manager "lvm-thin"`)
	s, err := h.snapshot("snap-2", h.created("thin", withManager("lvmthin")))
	h.must(err)
	_, err = h.CreateVolume(h.within(enough), createRequest("copy", onSPDK, fromSnapshot(s.GetSnapshotId())))
	wantError(t, err, codes.FailedPrecondition, `the source has volume-manager "lvm-thin"`, "cannot mirror")
	_, err = h.CreateVolume(h.within(enough), createRequest("wrong", onSPDK, withManager("lvm")))
	wantError(t, err, codes.InvalidArgument, `needs target-backend "kernel"`)
}

func TestAVolumeWhoseObjectStaysForItsSnapshotsIsDeleted(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{HoldDelete: true, DeleteReason: v1alpha1.ReasonSnapshotsRemain})
	thin := withManager("lvm-thin")
	id := h.created("source", thin)
	s, err := h.snapshot("snap-1", id)
	h.must(err)
	for range 2 {
		h.must(h.delete(h.within(enough), id))
	}
	_, err = h.ControllerGetVolume(h.within(enough), &csi.ControllerGetVolumeRequest{VolumeId: id})
	wantError(t, err, codes.NotFound)
	restored := h.created("restored", thin, fromSnapshot(s.GetSnapshotId()))
	listed, err := h.ListVolumes(h.within(enough), &csi.ListVolumesRequest{})
	if h.must(err); len(listed.GetEntries()) != 1 || listed.GetEntries()[0].GetVolume().GetVolumeId() != restored {
		t.Errorf("listed are %v", listed.GetEntries())
	}
}
