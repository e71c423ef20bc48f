package controller_test

import (
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// asRestored gives an object the handle of an earlier one, and returns that.
func (h *harness) asRestored(o client.Object, id string) string {
	h.t.Helper()
	earlier := h.handleWith(id, otherLife)
	h.must(server.Client().Patch(h.t.Context(), o, client.RawPatch(types.MergePatchType,
		[]byte(`{"metadata":{"annotations":{"`+v1alpha1.HandleAnnotation+`":"`+earlier+`"}}}`))))
	return earlier
}

func TestARestoredVolumeAnswersToItsOldHandle(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	v, own := &v1alpha1.Volume{}, h.created("pvc-1", pool)
	v.Name = "pvc-1"
	id := h.asRestored(v, own)
	shows(h, client.ObjectKeyFromObject(v), func(v *v1alpha1.Volume) bool { return v1alpha1.Restored(v) })
	_, err := h.publish(h.within(enough), own, nodeA, mountCapability())
	wantError(t, err, codes.NotFound)

	// The attachment that came back with it is of the same node, and is not used.
	a := &v1alpha1.NVMeVolumeAttachment{Spec: v1alpha1.NVMeVolumeAttachmentSpec{
		VolumeRef: v.GetReference(), TargetNode: v.Spec.OwnerNode, NodeID: nodeA, HostNQN: identity.HostNQN(nodeA), AttachmentID: otherUID,
	}}
	a.Namespace, a.Name = h.namespace, identity.AttachmentName(otherUID)
	h.must(server.Client().Create(t.Context(), a))
	_, err = h.publish(h.untilIdle(), id, nodeA, mountCapability())
	wantError(t, err, codes.DeadlineExceeded)
	h.must(server.Client().Delete(t.Context(), a))
	shows[v1alpha1.NVMeVolumeAttachment](h, client.ObjectKeyFromObject(a), nil)

	published, err := h.publish(h.within(enough), id, nodeA, mountCapability())
	h.must(err)
	c, err := publishcontext.Decode(published)
	h.must(err)
	h.must(server.Client().Get(t.Context(), client.ObjectKeyFromObject(a), a))
	if c.Namespace.UUID != identity.NamespaceUUID(otherUID) || c.AttachmentID == otherUID || v1alpha1.Predates(a, v) {
		t.Errorf("published %v by %+v", published, a.ObjectMeta)
	}

	taken, err := h.snapshot("snap-1", id)
	h.must(err)
	s := &v1alpha1.Snapshot{}
	h.must(server.Client().Get(t.Context(), client.ObjectKey{Name: "snap-1"}, s))
	if taken.GetSourceVolumeId() != id || v1alpha1.Predates(s, v) {
		t.Errorf("snapshot %v by %+v", taken, s.ObjectMeta)
	}
	snapshot := h.asRestored(s, taken.GetSnapshotId())
	shows(h, client.ObjectKeyFromObject(s), func(s *v1alpha1.Snapshot) bool { return v1alpha1.Restored(s) })
	if listed := h.listedSnapshots(&csi.ListSnapshotsRequest{SnapshotId: snapshot}); len(listed) != 1 || listed[0] != snapshot {
		t.Errorf("listed %v, want %s", listed, snapshot)
	}
	h.must(h.deleteSnapshot(snapshot))
	h.must(h.unpublish(h.within(enough), id, nodeA))
	h.must(h.delete(h.within(enough), id))
	for _, o := range []client.Object{v, s, a} {
		if err := server.Client().Get(t.Context(), client.ObjectKeyFromObject(o), o); err == nil {
			t.Errorf("%T %s is left", o, o.GetName())
		}
	}
}
