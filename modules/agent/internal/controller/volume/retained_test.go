package volume_test

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func setAnnotation(w *scenario.World, o client.Object, key, value string) {
	w.T.Helper()
	w.Reload(o)
	annotations := map[string]string{key: value}
	for k, v := range o.GetAnnotations() {
		annotations[k] = v
	}
	o.SetAnnotations(annotations)
	if err := w.API.Update(w.T.Context(), o); err != nil {
		w.T.Fatal(err)
	}
}

func TestADeletionThatNobodyConfirmedLeavesDataAndIOAlone(t *testing.T) {
	w := scenario.NewPoolWorld(t)
	p, v := w.Node.Partition("pvc-1", scenario.VolumeSize), w.Node.Volume("pvc-2", scenario.VolumeSize)
	w.Create(p)
	w.Create(v)
	at, snapshot := w.AttachUniquely(p, scenario.Consumer), w.Node.Snapshot("snapshot-1", v)
	w.Create(snapshot)
	a := w.Boot()
	a.MustSettle()
	host := w.Connect(at, p)
	all := []client.Object{at, snapshot, p, v}
	for _, o := range all {
		setAnnotation(w, o, v1alpha1.DeletionProtectionAnnotation, "true")
		w.Delete(o)
	}
	a.Events()
	a.MustSettle()

	if !host.Live() || host.Write(1, "goes on") != nil {
		t.Error("I/O was interrupted")
	}
	for _, o := range all {
		if !w.Reload(o) {
			t.Fatalf("%T is gone", o)
		}
	}
	for i, conditions := range [][]metav1.Condition{at.Status.Conditions, snapshot.Status.Conditions, p.Status.Conditions, v.Status.Conditions} {
		if !strings.Contains(scenario.Message(conditions, v1alpha1.ConditionRetained), v1alpha1.ConfirmDeleteAnnotation+"="+string(all[i].GetUID())) {
			t.Errorf("%T does not say how to confirm: %+v", all[i], conditions)
		}
	}
	told := slices.DeleteFunc(a.Events(), func(e string) bool { return !strings.Contains(e, v1alpha1.ReasonDeletionNotConfirmed) })
	if len(told) != len(all) {
		t.Errorf("events %v, want one for each object", told)
	}

	// They outlive a reboot, and take new attachments.
	w.Node.Reboot()
	another := w.AttachUniquely(v, scenario.Consumer)
	a = w.Boot()
	a.MustSettle()
	if w.Connect(at, p).Write(1, "after the reboot") != nil || w.Connect(another, v).Write(1, "new") != nil {
		t.Error("a retained volume takes no write")
	}

	w.Delete(another)
	for _, o := range all {
		setAnnotation(w, o, v1alpha1.ConfirmDeleteAnnotation, string(o.GetUID()))
	}
	a.MustSettle()
	if slices.ContainsFunc(all, w.Reload) || len(w.Node.VolumeIDs()) > 0 {
		t.Errorf("objects or volumes %v are left after the confirmation", w.Node.VolumeIDs())
	}
}
