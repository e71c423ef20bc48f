package v1alpha1_test

import (
	"testing"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAnAttachmentNamesTheHandleThatItsNodeStages(t *testing.T) {
	const uid = "7b1c36c5-3a4f-4a0b-9d5e-2f6c1d7e8a90"
	for name, c := range map[string]struct{ replicaOf, shared, want, attachedUID string }{
		"a volume":  {"", "", "volume::pvc-1:" + uid, uid},
		"a replica": {"mirror::pvc-2:" + uid, "", "mirror::pvc-2:" + uid, uid},
		"a client":  {"", "shared-mirror::pvc-2:" + uid, "shared-mirror::pvc-2:" + uid, identity.SharedUID(uid)},
	} {
		var a v1alpha1.NVMeVolumeAttachment
		a.Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: c.replicaOf}
		a.Spec.VolumeRef = v1alpha1.VolumeReference{Kind: v1alpha1.KindVolume, Name: "pvc-1", UID: uid}
		a.Spec.SharedVolume = c.shared
		want, err := handle.Parse(c.want)
		if err != nil {
			t.Fatal(err)
		}
		if got := a.VolumeHandle(); got != want || a.IsClient() != want.Shared || v1alpha1.AttachedUID(got) != c.attachedUID {
			t.Errorf("%s: handle %s with attached UID %s, client: %t", name, got, v1alpha1.AttachedUID(got), a.IsClient())
		}
	}
}
