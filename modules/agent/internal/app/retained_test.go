package app_test

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (w *world) annotate(o client.Object, key, value string) {
	w.t.Helper()
	w.reload(o)
	annotations := map[string]string{key: value}
	for k, v := range o.GetAnnotations() {
		annotations[k] = v
	}
	o.SetAnnotations(annotations)
	if err := w.api.Update(w.t.Context(), o); err != nil {
		w.t.Fatal(err)
	}
}

func TestADeletionThatNobodyConfirmedLeavesDataAndIOAlone(t *testing.T) {
	w := newPoolWorld(t)
	p, v := w.node.Partition("pvc-1", sliceSize), w.node.Volume("pvc-2", sliceSize)
	w.create(p)
	w.create(v)
	at, snapshot := w.attachUniquely(p, consumer), w.node.Snapshot("snapshot-1", v)
	w.create(snapshot)
	a := w.boot()
	a.mustSettle()
	host := w.connect(at, p)
	all := []client.Object{at, snapshot, p, v}
	for _, o := range all {
		w.annotate(o, v1alpha1.DeletionProtectionAnnotation, "true")
		w.delete(o)
	}
	a.events()
	a.mustSettle()

	if !host.Live() || host.Write(1, "goes on") != nil {
		t.Error("I/O was interrupted")
	}
	for _, o := range all {
		if !w.reload(o) {
			t.Fatalf("%T is gone", o)
		}
	}
	for i, conditions := range [][]metav1.Condition{at.Status.Conditions, snapshot.Status.Conditions, p.Status.Conditions, v.Status.Conditions} {
		if !strings.Contains(message(conditions, v1alpha1.ConditionRetained), v1alpha1.ConfirmDeleteAnnotation+"="+string(all[i].GetUID())) {
			t.Errorf("%T does not say how to confirm: %+v", all[i], conditions)
		}
	}
	told := slices.DeleteFunc(a.events(), func(e string) bool { return !strings.Contains(e, v1alpha1.ReasonDeletionNotConfirmed) })
	if len(told) != len(all) {
		t.Errorf("events %v, want one for each object", told)
	}

	// They outlive a reboot, and take new attachments.
	w.node.Reboot()
	another := w.attachUniquely(v, consumer)
	a = w.boot()
	a.mustSettle()
	if w.connect(at, p).Write(1, "after the reboot") != nil || w.connect(another, v).Write(1, "new") != nil {
		t.Error("a retained volume takes no write")
	}

	w.delete(another)
	for _, o := range all {
		w.annotate(o, v1alpha1.ConfirmDeleteAnnotation, string(o.GetUID()))
	}
	a.mustSettle()
	if slices.ContainsFunc(all, w.reload) || len(w.node.Slices()) > 0 {
		t.Errorf("objects or slices %v are left after the confirmation", w.node.Slices())
	}
}
