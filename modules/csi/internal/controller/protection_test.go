package controller_test

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/controller/protection"
	"github.com/distort-io/distort/modules/csi/internal/features"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

func TestAVolumeWhoseObjectWasDeletedIsUsedUntilDeleteVolume(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	id := h.created("pvc-1")
	h.must(server.Client().Delete(t.Context(), &h.partitions()[0]))
	h.cacheShows("pvc-1", func(p *v1alpha1.NVMePartition) bool { return v1alpha1.Retained(p) })
	h.published(id, nodeA, mountCapability())
	h.must(h.unpublish(t.Context(), id, nodeA))
	h.must(h.delete(t.Context(), id))
	if left := h.partitions(); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}

func TestVolumesOfAnEarlierDriverAreProtectedAndOthersAreNot(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	h.created("pvc-1")
	spec := h.partitions()[0].Spec
	// The guard reconciles them in this order. Placement has cleared their managedFields.
	for _, o := range []struct{ name, provisioner string }{{"direct", ""}, {"direct-with-pv", "none"}, {"earlier", v1alpha1.DriverName}} {
		p := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: o.name}, Spec: spec}
		h.must(server.Client().Create(t.Context(), p, client.FieldOwner(protection.FieldManager)))
		h.must(server.Client().Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"managedFields":[{}]}}`))))
		if o.provisioner == "" {
			continue
		}
		id := handle.Handle{Kind: handle.NVMePartition, Namespace: p.Namespace, Name: p.Name, UID: string(p.UID)}
		h.persistentVolume(id, o.provisioner)
	}
	go h.Run(t.Context())
	h.cacheShows("earlier", func(p *v1alpha1.NVMePartition) bool { return v1alpha1.DeletionProtected(p) })
	for _, p := range h.partitions() {
		if v1alpha1.DeletionProtected(&p) == strings.HasPrefix(p.Name, "direct") {
			t.Errorf("%s has the annotations %v", p.Name, p.Annotations)
		}
	}
}

// A backup of version 0.0.1 has neither protection nor handles, and its PersistentVolumes may come last.
func TestARestoredVolumeIsProtectedOnceItHasItsHandle(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	h.created("pvc-1")
	spec, c := h.partitions()[0].Spec, server.Client()
	restored := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "restored"}, Spec: spec}
	h.must(c.Create(t.Context(), restored))
	// Once the next one is marked, the guard has passed over the first.
	next := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "next"}, Spec: spec}
	h.must(c.Create(t.Context(), next))
	h.persistentVolume(v1alpha1.HandleOf(next), v1alpha1.DriverName)
	go h.Run(t.Context())
	h.cacheShows("next", func(p *v1alpha1.NVMePartition) bool { return v1alpha1.DeletionProtected(p) })

	id, before := v1alpha1.HandleOf(restored), client.MergeFrom(restored.DeepCopy())
	id.UID = "0b9cc91e-0000-4000-8000-000000000001"
	h.persistentVolume(id, v1alpha1.DriverName)
	v1alpha1.SetHandle(restored, id)
	h.must(c.Patch(t.Context(), restored, before))
	h.cacheShows("restored", func(p *v1alpha1.NVMePartition) bool { return v1alpha1.DeletionProtected(p) })
}

func (h *harness) persistentVolume(id handle.Handle, provisioner string) {
	pv := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: id.Name, Annotations: map[string]string{"pv.kubernetes.io/provisioned-by": provisioner}},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("64Mi")}, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: id.String()}},
		},
	}
	h.must(server.Client().Create(h.t.Context(), pv))
	h.t.Cleanup(func() {
		ctx := context.WithoutCancel(h.t.Context())
		h.must(server.Client().Patch(ctx, pv, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
		h.must(server.Client().Delete(ctx, pv))
	})
}

func TestDeletingAnAttachmentFencesUnlessItsNamespaceIsDeleted(t *testing.T) {
	for name, swept := range map[string]bool{"by itself": false, "with its namespace": true} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, controlplanetest.Behaviour{HoldRevoke: "held by the test"})
			h.published(h.created("pvc-1"), nodeA, mountCapability())
			c := server.Client()
			if swept {
				h.must(c.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: h.namespace}}))
			}
			h.must(c.DeleteAllOf(t.Context(), &v1alpha1.NVMeVolumeAttachment{}, client.InNamespace(h.namespace)))
			h.attachmentShows(func(a *v1alpha1.NVMeVolumeAttachment) bool { return v1alpha1.Retained(a) })
			// An unmarked Snapshot comes after the attachment: once it is marked, the guard has decided.
			last := &v1alpha1.Snapshot{
				ObjectMeta: metav1.ObjectMeta{Name: h.namespace},
				Spec:       v1alpha1.SnapshotSpec{Source: h.partitions()[0].GetReference(), NodeName: "nowhere", RequestFingerprint: h.partitions()[0].Spec.RequestFingerprint},
			}
			h.must(c.Create(t.Context(), last, client.FieldOwner(protection.FieldManager)))
			t.Cleanup(func() { h.must(c.Delete(context.WithoutCancel(t.Context()), last)) })
			go h.Run(t.Context())
			shows(h, types.NamespacedName{Name: last.Name}, func(s *v1alpha1.Snapshot) bool { return v1alpha1.DeletionProtected(s) })
			h.attachmentShows(func(a *v1alpha1.NVMeVolumeAttachment) bool { return v1alpha1.Retained(a) == swept })
			var all v1alpha1.NVMeVolumeAttachmentList
			h.must(c.List(t.Context(), &all, client.InNamespace(h.namespace)))
			if fields := all.Items[0].ManagedFields; (len(fields) > 0) != swept {
				t.Errorf("managedFields are %v, want none once the deletion is confirmed", fields)
			}
		})
	}
}

func TestOnlyANodeThatAnnouncedItGetsUniqueNQNs(t *testing.T) {
	const newer = "announcing-node"
	h := newHarness(t, controlplanetest.Behaviour{})
	server.Consumer(t, newer, 0)
	announcer := features.NewAnnouncer(server.Client(), newer, "")
	go announcer.Run(t.Context())
	announcer.Announce()
	shows(h, types.NamespacedName{Name: newer}, func(n *storagev1.CSINode) bool { return features.Has(n, v1alpha1.FeatureUniqueNQNs) })

	id := h.created("pvc-1", sharedBlock)
	for node, unique := range map[string]bool{nodeA: false, newer: true} {
		published, err := h.publish(t.Context(), id, node, sharedBlockCapability())
		h.must(err)
		c, err := publishcontext.Decode(published)
		h.must(err)
		host, subsystem := identity.HostNQN(node), h.partitions()[0].Status.NQN
		if unique {
			host = identity.AttachmentHostNQN(node, c.AttachmentID)
			subsystem = identity.AttachmentNQN(subsystem, host)
		}
		if c.HostNQN != host || c.Namespace.NQN != subsystem {
			t.Errorf("%s connects as %s to %s, want %s and %s", node, c.HostNQN, c.Namespace.NQN, host, subsystem)
		}
	}
}
