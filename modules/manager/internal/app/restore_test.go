package app_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

const (
	firstUID    = "11111111-1111-4111-8111-111111111111"
	provisioned = "pvc-22222222-2222-4222-8222-222222222222"
)

func persistentVolume(name, handle string) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PersistentVolumeSpec{
		Capacity: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("4Mi")}, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: handle}},
	}}
}

// hasHandle checks the annotation. An empty UID is the object's own.
func hasHandle(o client.Object, uid types.UID) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		if !v1alpha1.HasHandle(o) || v1alpha1.Restored(o) != (uid != "") || uid != "" && v1alpha1.OriginalUID(o) != uid {
			return fmt.Errorf("%s with UID %s has the annotations %v", o.GetName(), o.GetUID(), o.GetAnnotations())
		}
		return nil
	}
}

// backupOfARelease is what a backup without handles has of a volume that was attached.
func backupOfARelease() []client.Object {
	p, a := partition(provisioned, 1), attachment("a", "a")
	p.Spec.NodeName, p.Spec.ParentDeviceSerialNumber = "a", "a"
	p.Spec.ClaimRef = &v1alpha1.ObjectReference{Namespace: "default", Name: "a", UID: "99999999-9999-4999-8999-999999999999"}
	a.Finalizers, a.Spec.VolumeRef = nil, v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: namespace, Name: provisioned, UID: firstUID}
	return []client.Object{a, p, claim("a", "a"), persistentVolume(provisioned, "partition:"+namespace+":"+provisioned+":"+firstUID)}
}

func restoredWithoutHandle(t *testing.T) {
	create(t, lease("a", time.Now()), storageNode("a"), device("a", "a", "a", 8))
	backup := backupOfARelease()
	create(t, backup...)
	bindTo(t, backup[3], "data")
}

// bindTo does what Kubernetes does to a PersistentVolume that gets a claim.
func bindTo(t *testing.T, pv client.Object, claim string) {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
		`{"spec":{"claimRef":{"apiVersion":"v1","kind":"PersistentVolumeClaim","namespace":"default","name":%q}},"status":{"phase":"Bound"}}`, claim))
	if err := errors.Join(server.client.Patch(t.Context(), pv, patch), server.client.Status().Patch(t.Context(), pv, patch)); err != nil {
		t.Fatal(err)
	}
}

func TestARestoredVolumeAwaitsItsClaim(t *testing.T) {
	start(t)
	backup, p := backupOfARelease(), partition(provisioned, 1)
	create(t, backup...)
	eventually(t, "restore", hasHandle(p, firstUID))
	waitIdle(t)
	if get(t, p); !v1alpha1.AwaitsClaim(p) {
		t.Fatalf("it has no claim, and the annotations %v", p.Annotations)
	}
	bindTo(t, backup[3], "data")
	eventually(t, "bind", hasHadItsClaim)
}

func hasHadItsClaim(ctx context.Context) error {
	p := partition(provisioned, 1)
	err := hasHandle(p, firstUID)(ctx)
	if err == nil && v1alpha1.AwaitsClaim(p) {
		return fmt.Errorf("%s awaits its claim, with the annotations %v", p.Name, p.Annotations)
	}
	return err
}

func TestABackupIsRestoredInAnyOrder(t *testing.T) {
	for first := range len(backupOfARelease()) {
		t.Run(fmt.Sprint(first), func(t *testing.T) {
			start(t)
			create(t, lease("a", time.Now()), storageNode("a"), device("a", "a", "a", 8))
			backup, p, c := backupOfARelease(), partition(provisioned, 1), claim("a", "a")
			for i := range backup {
				create(t, backup[(first+i)%len(backup)])
				waitIdle(t)
			}
			eventually(t, "restore", all(hasHandle(p, firstUID), gone(attachment("a", "a")), bound(c, metav1.ConditionTrue, v1alpha1.ReasonBound), freeIs("a", 7)))

			next, clone := attachment("a", "a"), partition("clone", 1)
			next.Spec.VolumeRef = p.GetReference()
			v1alpha1.CreateFor(next, p)
			clone.Spec.Source = &v1alpha1.VolumeSource{Volume: new(p.GetReference())}
			create(t, next, clone)
			eventually(t, "place a clone", all(placedOn(clone, "a"), hasHandle(clone, "")))
			dropFinalizers(t, clone)
			remove(t, clone)
			remove(t, c)
			eventually(t, "keep the drive", bound(c, metav1.ConditionTrue, v1alpha1.ReasonPartitionsRemain, "1 partitions: "+namespace+"/"+provisioned))
			waitIdle(t)
			if get(t, next); next.DeletionTimestamp != nil {
				t.Error("a new attachment of the restored volume was deleted")
			}
		})
	}
}

func TestACloneOfARestoredVolumeIsPlacedOnItsPool(t *testing.T) {
	start(t)
	pool(t, "a", taken(t, 10))
	source, clone := volume("source", 1), volume("clone", 1)
	source.Spec.OwnerNode, source.Spec.PoolGUID, source.Spec.NetworkDomain = "a", poolGUID, "rack-1"
	h := v1alpha1.HandleOf(source)
	h.UID = firstUID
	v1alpha1.SetHandle(source, h)
	create(t, source)
	clone.Spec.SourceVolume = &v1alpha1.VolumeReference{Kind: v1alpha1.KindVolume, Name: source.Name, UID: firstUID}
	create(t, clone)
	eventually(t, "place the clone", placedInPool(clone, "a"))
}

func TestTwoHandlesForOneObjectAreLeftToAnAdministrator(t *testing.T) {
	start(t)
	backup := backupOfARelease()
	p := backup[1]
	create(t, backup[3], persistentVolume("other", "partition:"+namespace+":"+provisioned+":33333333-3333-4333-8333-333333333333"))
	waitIdle(t)
	create(t, p)
	waitIdle(t)
	if get(t, p); v1alpha1.HasHandle(p) {
		t.Errorf("it has taken %v", p.GetAnnotations())
	}
}

func TestEverythingWithDataGetsItsHandle(t *testing.T) {
	start(t)
	v, i := unexported(t, 0), volumeImport("legacy")
	s := &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: "s"}, Spec: v1alpha1.SnapshotSpec{Source: v.GetReference(), NodeName: "a", RequestFingerprint: strings.Repeat("a", 64)}}
	create(t, s, i)
	alter(t, s, func(s *v1alpha1.Snapshot) {
		s.Status.BackendGUID, s.Status.Filesystem = "1", &v1alpha1.FilesystemStatus{Type: v1alpha1.XFS, UUID: firstUID}
	})
	eventually(t, "annotate", all(hasHandle(v, ""), hasHandle(s, ""), adopted(i, v1alpha1.ReasonAdopting, "waits for distort-agent")))
	if f, _ := s.SavedFilesystem(); f == nil || f.Type != v1alpha1.XFS || f.UUID != firstUID {
		t.Errorf("the snapshot has saved %+v", f)
	}

	// The import is restored before its Volume.
	imported := importedVolume()
	get(t, imported)
	again, original := volumeImport("legacy"), imported.UID
	again.Annotations = i.Annotations
	dropFinalizers(t, imported)
	remove(t, i)
	eventually(t, "release", all(gone(i), gone(imported)))
	create(t, again)
	eventually(t, "keep the handle", hasHandle(importedVolume(), original))
}

func TestAVolumeWithoutAPersistentVolumeSaysSo(t *testing.T) {
	empty(t)
	v := unexported(t, 0)
	alter(t, v, func(v *v1alpha1.Volume) { v.Status.Conditions[0].Status = metav1.ConditionTrue })
	later := time.Now().Add(binding.Grace + time.Second)
	renewed := lease("a", later)
	remove(t, renewed)
	create(t, renewed)
	manageWith(t, func() time.Time { return later }, (&writes{}).wrap, func(*app.Options) {})
	unbound := brokenAt(v1alpha1.ReasonNoPersistentVolume, "kubectl distort prune --apply v")
	eventually(t, "without", unbound)
	pv := persistentVolume("static", v1alpha1.HandleOf(v).String())
	create(t, pv)
	eventually(t, "with", brokenAt("", ""))
	dropFinalizers(t, pv)
	remove(t, pv)
	eventually(t, "without again", unbound)
}

func endedBefore(t *testing.T) {
	a := attachment("a", "a")
	a.Finalizers = nil
	create(t, a)
	alter(t, a, func(a *v1alpha1.NVMeVolumeAttachment) {
		meta.SetStatusCondition(&a.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonAttachmentEnded})
	})
}

const deletedSource = "storage.distort.io/deleted-source"

// snapshotOfDeleted is what a backup has of a snapshot whose volume was deleted.
func snapshotOfDeleted(t *testing.T) *v1alpha1.Snapshot {
	backup := backupOfARelease()
	spec, err := json.Marshal(backup[1].(*v1alpha1.NVMePartition).Spec)
	if err != nil {
		t.Fatal(err)
	}
	s := &v1alpha1.Snapshot{
		ObjectMeta: metav1.ObjectMeta{Name: "s", Annotations: map[string]string{deletedSource: string(spec), v1alpha1.FilesystemAnnotation: v1alpha1.NoFilesystem}},
		Spec:       v1alpha1.SnapshotSpec{Source: backup[0].(*v1alpha1.NVMeVolumeAttachment).Spec.VolumeRef, NodeName: "a", RequestFingerprint: strings.Repeat("a", 64)},
	}
	v1alpha1.SetHandle(s, handle.Handle{Kind: handle.Snapshot, Name: s.Name, UID: "44444444-4444-4444-8444-444444444444"})
	return s
}

func sourceIsNotOnItsDrive(t *testing.T) {
	s, p := snapshotOfDeleted(t), backupOfARelease()[1].(*v1alpha1.NVMePartition)
	s.Annotations[deletedSource], p.Finalizers = "{}", []string{v1alpha1.SliceFinalizer}
	v1alpha1.SetHandle(p, handle.Handle{Kind: handle.NVMePartition, Namespace: namespace, Name: p.Name, UID: firstUID})
	create(t, s, p)
	alter(t, s, func(s *v1alpha1.Snapshot) { s.Status.BackendGUID = "1" })
	alter(t, p, func(p *v1alpha1.NVMePartition) {
		meta.SetStatusCondition(&p.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionProvisioned, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonDataLoss})
	})
}

func sourceIsSaved(ctx context.Context) error {
	s, p := &v1alpha1.Snapshot{}, partition(provisioned, 1)
	err := errors.Join(server.client.Get(ctx, client.ObjectKey{Name: "s"}, s), server.client.Get(ctx, client.ObjectKeyFromObject(p), p))
	if err == nil && (!v1alpha1.Deleting(p) || !strings.Contains(s.Annotations[deletedSource], `"parentDeviceSerialNumber":"a"`)) {
		return fmt.Errorf("the volume was deleted at %v, and its snapshot has %v", p.DeletionTimestamp, s.Annotations)
	}
	return err
}
