package attachment_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
)

func TestEnded(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	named := func(name, id string) client.Object {
		return &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name}, Spec: v1alpha1.NVMeVolumeAttachmentSpec{AttachmentID: id}}
	}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(named(identity.AttachmentName("v"), "alone"), named(identity.SharedAttachmentName("v", "n"), "shared")).Build()
	r := attachment.Client{Client: api, Namespace: "ns", NodeID: "n"}
	for id, want := range map[string]bool{"alone": false, "shared": false, "earlier": true} {
		if got, err := r.Get(t.Context(), "v", id); err != nil || got.Ended != want {
			t.Errorf("%s has ended: %+v, %v", id, got, err)
		}
	}
	r.Client = fake.NewClientBuilder().WithScheme(runtime.NewScheme()).Build()
	if got, err := r.Get(t.Context(), "v", "earlier"); got.Ended || err == nil {
		t.Errorf("without an answer it has ended: %+v, %v", got, err)
	}
}
