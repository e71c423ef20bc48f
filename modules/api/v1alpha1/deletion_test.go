package v1alpha1

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOnlyAConfirmedDeletionOfAProtectedObjectIsCarriedOut(t *testing.T) {
	deleted := func(finalizer string, annotations ...string) metav1.ObjectMeta {
		m := metav1.ObjectMeta{UID: "uid-1", DeletionTimestamp: new(metav1.Now()), Finalizers: []string{finalizer}, Annotations: map[string]string{}}
		for i := 0; i < len(annotations); i += 2 {
			m.Annotations[annotations[i]] = annotations[i+1]
		}
		return m
	}
	const protected, confirm = DeletionProtectionAnnotation, ConfirmDeleteAnnotation
	created := NVMePartitionStatus{AllocatedCapacity: 4 << 20}
	for name, c := range map[string]struct {
		object   metav1.Object
		retained bool
	}{
		"partition":              {&NVMePartition{ObjectMeta: deleted(SliceFinalizer, protected, "true"), Status: created}, true},
		"confirmed":              {&NVMePartition{ObjectMeta: deleted(SliceFinalizer, protected, "true", confirm, "uid-1"), Status: created}, false},
		"confirmed for another":  {&NVMePartition{ObjectMeta: deleted(SliceFinalizer, protected, "true", confirm, "uid-0"), Status: created}, true},
		"made through the API":   {&NVMePartition{ObjectMeta: deleted(SliceFinalizer), Status: created}, false},
		"without data yet":       {&NVMePartition{ObjectMeta: deleted(SliceFinalizer, protected, "true")}, false},
		"finalizer taken away":   {&NVMePartition{ObjectMeta: deleted("example.com/other", protected, "true"), Status: created}, false},
		"volume":                 {&Volume{ObjectMeta: deleted(SliceFinalizer, protected, "true"), Status: VolumeStatus{DatasetGUID: "1"}}, true},
		"snapshot":               {&Snapshot{ObjectMeta: deleted(SliceFinalizer, protected, "true"), Status: SnapshotStatus{BackendGUID: "1"}}, true},
		"snapshot not taken":     {&Snapshot{ObjectMeta: deleted(SliceFinalizer, protected, "true")}, false},
		"attachment":             {&NVMeVolumeAttachment{ObjectMeta: deleted(AccessFinalizer, protected, "true")}, true},
		"attachment once fenced": {&NVMeVolumeAttachment{ObjectMeta: deleted(AccessFinalizer, protected, "true"), Status: NVMeVolumeAttachmentStatus{Revocation: &RevocationEvidence{}}}, false},
	} {
		if Retained(c.object) != c.retained || Deleting(c.object) == c.retained {
			t.Errorf("%s: retained %t, deleting %t; want retained %t", name, Retained(c.object), Deleting(c.object), c.retained)
		}
		if c.object.SetDeletionTimestamp(nil); Retained(c.object) || Deleting(c.object) {
			t.Errorf("%s: retained or deleting without a deletion timestamp", name)
		}
	}
}
