package view_test

import (
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestMissing(t *testing.T) {
	three := func(f *fixture) { f.Mirror.Spec.Replicas = 3 }
	initiallyTwo := func(f *fixture) { f.Mirror.Spec.InitialReplicas = 2 }
	creating := func(f *fixture) { f.Mirror.Status.Size = 0 }
	for name, c := range map[string]struct {
		changes changes
		want    int32
	}{
		"a stale replica counts":        {nil, 0},
		"a removed one does not":        {changes{inState("b", v1alpha1.ReplicaRemoving)}, 1},
		"a replacement does not":        {changes{statusOfB(func(r *v1alpha1.Replica) { r.Replaces = "a" })}, 1},
		"a clone target does not":       {changes{factsOfB(func(f *view.Facts) { f.Clone = &v1alpha1.VolumeMirror{} })}, 1},
		"too many":                      {changes{func(f *fixture) { f.Mirror.Spec.Replicas = 1 }}, -1},
		"it is created with fewer":      {changes{three, initiallyTwo, creating}, 0},
		"it gets the others after that": {changes{three, initiallyTwo}, 1},
	} {
		if got := given(c.changes...).Volume.Missing(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestLost(t *testing.T) {
	for name, c := range map[string]struct {
		changes changes
		want    bool
	}{
		"a replica is current":  {nil, false},
		"its node is silent":    {changes{silent("a")}, false},
		"its object is gone":    {changes{func(f *fixture) { delete(f.Volume.Facts, "a") }}, true},
		"its object has failed": {changes{func(f *fixture) { f.Partition("a").Status.State = v1alpha1.PartitionFailed }}, true},
		"all are stale":         {changes{inState("a", stale)}, true},
		"it has no data yet":    {changes{inState("a", stale), func(f *fixture) { f.Mirror.Status.Size = 0 }}, false},
	} {
		if got := given(c.changes...).Volume.Lost(); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
