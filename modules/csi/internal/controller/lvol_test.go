package controller_test

import (
	"maps"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

func onSPDK(r *csi.CreateVolumeRequest) { r.Parameters["target-backend"] = "spdk" }

func TestRateLimitsChangeAsFarAsTheyAreNamed(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	id := h.created("pvc-1", onSPDK, func(r *csi.CreateVolumeRequest) {
		maps.Copy(r.Parameters, map[string]string{"rw-ios-per-sec": "1000", "r-mbytes-per-sec": "20", "thin-provision": "true"})
		r.MutableParameters = map[string]string{"rw-ios-per-sec": "3000"}
	})
	h.must(h.modify(h.within(enough), id, map[string]string{"r-mbytes-per-sec": "0", "w-mbytes-per-sec": "10", "rw-mbytes-per-sec": "30"}))
	h.wantRequests("GET volumemirrors/NAME", "GET nvmepartitions/NAME", "PATCH nvmepartitions/NAME", "GET volumemirrors/NAME")
	for key, value := range map[string]string{
		"rw-ios-per-sec": "1500", "r-mbytes-per-sec": "-1", "w-mbytes-per-sec": "10Mi", "rw-mbytes-per-sec": "1000000001", "compression": "lz4", "thin-provision": "false",
	} {
		wantError(t, h.modify(h.within(enough), id, map[string]string{key: value}), codes.InvalidArgument, key)
	}
	p := h.partitions()[0]
	if want := (v1alpha1.RateLimits{ReadWriteIOPS: 3000, ReadWriteMiBps: 30, WriteMiBps: 10}); p.Status.RateLimits != want || !p.Spec.TargetOptions.Thin {
		t.Errorf("limits %+v, want %+v; options %+v", p.Status.RateLimits, want, p.Spec.TargetOptions)
	}

	h.stub.Become(controlplanetest.Behaviour{ModifyReason: v1alpha1.ReasonModifyFailed})
	wantError(t, h.modify(h.untilIdle(), id, map[string]string{"rw-ios-per-sec": "0"}), codes.DeadlineExceeded, "not read back yet")
}

func TestTheNodeGetsTheLimitsOfAKernelVolume(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	id := h.created("pvc-1", func(r *csi.CreateVolumeRequest) {
		maps.Copy(r.Parameters, map[string]string{"readIOPS": "20", "w-mbytes-per-sec": "5"})
		r.MutableParameters = map[string]string{"w-mbytes-per-sec": "7"}
	})
	h.must(h.modify(h.within(enough), id, map[string]string{"r-ios-per-sec": "0", "wiops": "300"}))
	h.wantRequests("GET volumemirrors/NAME", "GET nvmepartitions/NAME", "PATCH nvmepartitions/NAME", "GET volumemirrors/NAME")
	for key, value := range map[string]string{"r-ios-per-sec": "1", "w-ios-per-sec": "-2", "r-mbytes-per-sec": "1.5", "rw-ios-per-sec": "1000"} {
		wantError(t, h.modify(h.within(enough), id, map[string]string{key: value}), codes.InvalidArgument, key)
	}
	// With a cache that is behind, the attachment gets the old limits until the manager corrects them.
	h.cacheShows("pvc-1", func(p *v1alpha1.NVMePartition) bool { return p.Spec.IOLimits.WriteIOPS == 300 })
	h.published(id, nodeA, mountCapability())
	var attachments v1alpha1.NVMeVolumeAttachmentList
	h.must(server.Client().List(t.Context(), &attachments, client.InNamespace(h.namespace)))
	want, p := v1alpha1.IOLimits{WriteIOPS: 300, WriteMiBps: 7}, h.partitions()[0]
	if got, _ := attachments.Items[0].IOLimits(); got != want || p.Spec.IOLimits != want || p.Spec.RateLimits != (v1alpha1.RateLimits{}) {
		t.Errorf("the attachment has %+v, and the volume %+v", got, p.Spec)
	}
}

func TestCopiesOfLogicalVolumesNeedAMirrorToLeaveTheirBackend(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	source := h.created("source", onSPDK)
	s, err := h.snapshot("snap-1", source)
	h.must(err)
	h.created("of-snap-1", onSPDK, fromSnapshot(s.GetSnapshotId()))
	h.created("of-source", onSPDK, fromVolume(source))
	got := map[string]v1alpha1.VolumeSource{}
	for _, p := range h.partitions() {
		got[p.Name] = p.GetSource()
	}
	if restored, cloned := got["of-snap-1"].Snapshot, got["of-source"].Volume; restored == nil || restored.Name != "snap-1" || cloned == nil || cloned.Name != "source" {
		t.Errorf("sources: %+v", got)
	}
	for says, r := range map[string]*csi.CreateVolumeRequest{
		`the source has target-backend "spdk"`: createRequest("pvc-1", pool, fromSnapshot(s.GetSnapshotId())),
		`the source has target-backend "zfs"`:  createRequest("pvc-1", onSPDK, fromVolume(h.created("zvol", pool))),
	} {
		_, err := h.CreateVolume(h.within(enough), r)
		wantError(t, err, codes.FailedPrecondition, "cannot mirror", says)
	}
}
