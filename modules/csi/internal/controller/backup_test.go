package controller_test

import (
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// bind creates a claim with this request, and a PersistentVolume that does not have the volume's name.
func (h *harness) bind(id, request string) {
	h.t.Helper()
	size, modes := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(request)}, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	h.must(server.Client().Create(h.t.Context(), &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "data"},
		Spec:       corev1.PersistentVolumeClaimSpec{AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: size}},
	}))
	h.must(server.Client().Create(h.t.Context(), &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: h.namespace}, Spec: corev1.PersistentVolumeSpec{
		Capacity: size, AccessModes: modes, ClaimRef: &corev1.ObjectReference{Namespace: h.namespace, Name: "data"},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: id}},
	}}))
}

func TestACopyNeedsNoLargerClaimThanItsSourceHad(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	claim := func(required, limit int64) func(*csi.CreateVolumeRequest) {
		return func(r *csi.CreateVolumeRequest) {
			r.CapacityRange = &csi.CapacityRange{RequiredBytes: required, LimitBytes: limit}
			r.Parameters["csi.storage.k8s.io/pvc/namespace"], r.Parameters["csi.storage.k8s.io/pvc/name"] = h.namespace, "data"
		}
	}
	id := h.created("pvc-1", pool, claim(50*mib, 0), func(r *csi.CreateVolumeRequest) { r.VolumeCapabilities[0].GetMount().FsType = "xfs" })
	h.bind(id, "50Mi")
	s, err := h.snapshot("snap-1", id)
	if h.must(err); s.GetSizeBytes() != 50*mib {
		t.Errorf("the snapshot has %d bytes", s.GetSizeBytes())
	}
	for name, from := range map[string]func(*csi.CreateVolumeRequest){"restored": fromSnapshot(s.GetSnapshotId()), "clone": fromVolume(id)} {
		for _, tooSmall := range []func(*csi.CreateVolumeRequest){claim(40*mib, 0), claim(50*mib, 100*mib)} {
			_, err = h.CreateVolume(h.within(enough), createRequest(name, pool, from, tooSmall))
			wantError(t, err, codes.OutOfRange)
		}
		for range 2 {
			r, err := h.CreateVolume(h.within(enough), createRequest(name, pool, from, claim(50*mib, 0)))
			if h.must(err); r.GetVolume().GetCapacityBytes() != 300*mib {
				t.Errorf("%s has %d bytes", name, r.GetVolume().GetCapacityBytes())
			}
		}
	}
}

func TestARawVolumeOfAClassForFilesystemsCanBeMounted(t *testing.T) {
	h, raw := newHarness(t, controlplanetest.Behaviour{}), mountCapability()
	raw.AccessType = sharedBlockCapability().GetAccessType()
	id := h.created("pvc-1", func(r *csi.CreateVolumeRequest) {
		r.VolumeCapabilities[0], r.Parameters["mkfs-options"], r.Parameters["check-filesystem"] = raw, "-m 0", "true"
	})
	for use, adopts := range map[*csi.VolumeCapability]bool{raw: false, mountCapability(): true} {
		published, err := h.publish(h.within(enough), id, nodeA, use)
		h.must(err)
		if c, err := publishcontext.Decode(published); err != nil || c.Adopt != adopts {
			t.Errorf("for %v: %v, %v", use, published, err)
		}
	}
	_, err := h.publish(h.within(enough), h.created("shared", sharedBlock), nodeA, mountCapability())
	wantError(t, err, codes.InvalidArgument, "created for block")
}

func TestARestoredVolumeIsNotDeletedBeforeItWasBound(t *testing.T) {
	for name, annotation := range map[string]string{"bound": v1alpha1.BoundAnnotation, "confirmed": v1alpha1.ConfirmDeleteAnnotation} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, controlplanetest.Behaviour{})
			p := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: name}}
			id := h.asRestored(p, h.created(name))
			h.bind(id, "64Mi")
			wantError(t, h.delete(h.within(enough), id), codes.FailedPrecondition, "remove spec.claimRef.uid from PersistentVolume "+h.namespace)

			before := p.DeepCopy()
			p.Annotations[annotation] = string(p.UID)
			h.must(server.Client().Patch(t.Context(), p, client.MergeFrom(before)))
			h.cacheShows(name, func(p *v1alpha1.NVMePartition) bool { return p.Annotations[annotation] != "" })
			if h.must(h.delete(h.within(enough), id)); len(h.partitions()) > 0 {
				t.Error("the volume is left")
			}
		})
	}
}
