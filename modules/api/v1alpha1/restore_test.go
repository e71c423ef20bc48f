package v1alpha1_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	firstUID  = "11111111-1111-4111-8111-111111111111"
	secondUID = "22222222-2222-4222-8222-222222222222"
)

func annotated(handle string) *v1alpha1.NVMePartition {
	return &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{
		Namespace: "ns", Name: "a", UID: secondUID, Annotations: map[string]string{v1alpha1.HandleAnnotation: handle},
	}}
}

func TestOnlyAnObjectsOwnHandleCounts(t *testing.T) {
	for handle, want := range map[string]types.UID{
		"partition:ns:a:" + firstUID:    firstUID,
		"partition:ns:a:" + secondUID:   secondUID,
		"partition:ns:b:" + firstUID:    secondUID,
		"partition:other:a:" + firstUID: secondUID,
		"volume::a:" + firstUID:         secondUID,
		"partition:ns:a:--force":        secondUID,
		"":                              secondUID,
	} {
		p := annotated(handle)
		if got := p.GetReference().UID; got != want || v1alpha1.Restored(p) != (want == firstUID) || v1alpha1.HasHandle(p) != (handle == "partition:ns:a:"+string(want)) {
			t.Errorf("%q: UID %s, want %s; Restored %t, HasHandle %t", handle, got, want, v1alpha1.Restored(p), v1alpha1.HasHandle(p))
		}
	}
}

func TestRestoredObjectsAreRetainedBeforeTheirDataIsFound(t *testing.T) {
	p := annotated("partition:ns:a:" + firstUID)
	p.Finalizers, p.DeletionTimestamp = []string{v1alpha1.SliceFinalizer}, new(metav1.Now())
	p.Annotations[v1alpha1.DeletionProtectionAnnotation], p.Annotations[v1alpha1.ConfirmDeleteAnnotation] = "true", firstUID
	s := &v1alpha1.Snapshot{ObjectMeta: *p.ObjectMeta.DeepCopy()}
	s.Namespace, s.Annotations[v1alpha1.HandleAnnotation] = "", "snapshot::a:"+firstUID
	if !v1alpha1.Retained(p) || !v1alpha1.Retained(s) {
		t.Errorf("retained: volume %t, snapshot %t", v1alpha1.Retained(p), v1alpha1.Retained(s))
	}
}

func TestAnAttachmentIsOfOneRestore(t *testing.T) {
	p, a := annotated("partition:ns:a:"+firstUID), &v1alpha1.NVMeVolumeAttachment{}
	before := v1alpha1.Predates(a, p)
	v1alpha1.CreateFor(a, p)
	own := v1alpha1.Predates(a, p)
	p.UID = "33333333-3333-4333-8333-333333333333"
	if !before || own || !v1alpha1.Predates(a, p) {
		t.Errorf("Predates: unmarked %t, marked %t, after the next restore %t", before, own, v1alpha1.Predates(a, p))
	}
}
