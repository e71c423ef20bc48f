package attachment_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
)

func TestOnlyAKeyThatDiffersIsWrittenAndOnlyToThatAttachment(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	a := &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "a", UID: "1"},
		Spec:       v1alpha1.NVMeVolumeAttachmentSpec{HostPublicKey: "first"}, Status: v1alpha1.NVMeVolumeAttachmentStatus{TargetPublicKey: "target", ObservedHostPublicKey: "first"},
	}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(a).WithStatusSubresource(a).Build()
	for _, c := range []struct {
		uid, own, target string
		written          v1alpha1.PublicKey
	}{{"1", "first", "target", ""}, {"earlier", "second", "", ""}, {"1", "second", "target", "second"}} {
		target, known, err := attachment.Keys{Client: api}.Exchange(t.Context(), formatonce.AttachmentRef{Namespace: "ns", Name: "a", UID: c.uid}, c.own)
		if unread := api.Get(t.Context(), client.ObjectKeyFromObject(a), a); unread != nil {
			t.Fatal(unread)
		}
		if target != c.target || known != (c.own == "first") || (err != nil) != (target == "") || a.Status.HostPublicKey != c.written {
			t.Errorf("%+v: got %q, %v; the status has %q", c, target, err, a.Status.HostPublicKey)
		}
	}
}
