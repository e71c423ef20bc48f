package view_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestMisplaced(t *testing.T) {
	requested := func(f *fixture) { f.Mirror.Spec.Migration = &v1alpha1.Migration{Replica: "b"} }
	failing := factsOfB(func(f *view.Facts) { f.Evacuation = view.DriveFailing })
	expanded := func(f *fixture) { f.Mirror.SetSize(2 * size) }
	noSpace := conditionsOfB(metav1.Condition{Type: v1alpha1.ConditionResized, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonGrowthNoSpace})
	mayMove := func(f *fixture) { f.Mirror.Spec.Partition.Placement.MoveToExpand = true }
	outdated := func(f *fixture) { f.Partition("b").Generation++ }
	otherBackend := func(f *fixture) { f.Mirror.Spec.Backend = &v1alpha1.MirrorBackend{Name: "lvm"} }
	cloneTarget := factsOfB(func(f *view.Facts) { f.Clone = &v1alpha1.VolumeMirror{} })
	for name, c := range map[string]struct {
		changes changes
		want    string
	}{
		"no reason":                  {nil, ""},
		"a request comes first":      {changes{requested, failing}, "its migration was requested"},
		"another backend":            {changes{otherBackend}, "the volume has got another backend"},
		"a failing drive":            {changes{failing}, "its drive is failing"},
		"no capacity":                {changes{expanded, noSpace, mayMove}, "it cannot expand in place"},
		"it is not allowed to move":  {changes{expanded, noSpace}, ""},
		"the refusal is outdated":    {changes{expanded, noSpace, mayMove, outdated}, ""},
		"a clone target never moves": {changes{failing, cloneTarget}, ""},
	} {
		why, misplaced := given(c.changes...).Replica("b").Misplaced()
		if why != c.want || misplaced != (c.want != "") {
			t.Errorf("%s: got %q and %t, want %q", name, why, misplaced, c.want)
		}
	}
}
