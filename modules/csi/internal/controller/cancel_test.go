package controller_test

import (
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
)

func TestTheCopyOfADeletedClaimIsCancelledForGood(t *testing.T) {
	h, ctx := newPoolHarness(t, controlplanetest.Behaviour{}), t.Context()
	source := h.created("pvc-source", pool)
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "clone"}}
	claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	h.must(server.Client().Create(ctx, claim))
	clone := func(name string) error {
		r := createRequest(name, pool, fromVolume(source), func(r *csi.CreateVolumeRequest) {
			r.Parameters["csi.storage.k8s.io/pvc/namespace"] = claim.Namespace
			r.Parameters["csi.storage.k8s.io/pvc/name"] = claim.Name
		})
		_, err := h.CreateVolume(h.within(enough), r)
		return err
	}

	// This is the unfinished copy of an earlier claim of the same name.
	unfinished := &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "pvc-" + string(otherUID)}, Spec: v1alpha1.NewMirrorOver(&h.volumes()[0]).Spec}
	unfinished.Spec.Origin = ""
	unfinished.Spec.Seed = &v1alpha1.MirrorSeed{Backend: "lvm", Size: unfinished.GetSize(), Volume: source}
	h.must(server.Client().Create(ctx, unfinished))
	for range 2 {
		wantError(t, clone(unfinished.Name), codes.FailedPrecondition, "its claim was deleted")
		err := server.Client().Get(ctx, client.ObjectKeyFromObject(unfinished), &v1alpha1.VolumeMirror{})
		if !apierrors.IsNotFound(err) || len(h.volumes()) != 1 {
			t.Fatalf("the copy is still there, or was begun again: %v, %d volumes", err, len(h.volumes()))
		}
	}

	h.must(clone("pvc-" + string(claim.UID)))
}
