package view_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestNeedsCopy(t *testing.T) {
	type cloning = mirrortest.Cloning
	gone := metav1.Condition{Type: v1alpha1.ConditionExported, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonSourceGone, Message: "gone"}
	rollBack := func(c cloning) {
		v1alpha1.SetTimeIn(c.Clone.Partition(c.Target), v1alpha1.RolledBackAnnotation, mirrortest.Start)
	}
	for name, c := range map[string]struct {
		change func(cloning)
		want   bool
	}{
		"it is being copied":     {func(cloning) {}, true},
		"the clone has its data": {func(c cloning) { c.Clone.SetState(c.Target, current) }, false},
		"the clone is deleted":   {func(c cloning) { c.Clone.Mirror.DeletionTimestamp = ago(0) }, false},
		"the clone has failed":   {func(c cloning) { c.Clone.Mirror.SetConditions([]metav1.Condition{gone}) }, false},
		"etcd was restored":      {rollBack, false},
	} {
		both := mirrortest.BeginClone(t)
		c.change(both)
		if got := both.Source.Volume.Facts[both.Target].NeedsCopy(); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestCloneTargetYields(t *testing.T) {
	granted := statusOfB(func(r *v1alpha1.Replica) { r.Granted = true })
	question := func(r view.Replica) (bool, time.Time) { return r.Volume.CloneTargetYields() }
	checkTimed(t, question, map[string]timed{
		"a replica could be rebuilt":    {changes{granted}, true, 0},
		"that replica is not attached":  {nil, false, 0},
		"its last rebuild has failed":   {changes{granted, failedRebuilds(1)}, false, view.FirstBackoff},
		"it is the clone target itself": {changes{granted, statusOfB(func(r *v1alpha1.Replica) { r.Guest = true })}, false, 0},
		"writes wait for a replica":     {changes{func(f *fixture) { f.Mirror.Spec.MinCurrentReplicas = 2 }}, true, 0},
	})
}
