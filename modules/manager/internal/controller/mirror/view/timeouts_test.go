package view_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// timed is a case of a question whose answer depends on the clock.
type timed struct {
	changes changes
	want    bool
	recheck time.Duration
}

// checkTimed asks a question about replica b.
func checkTimed(t *testing.T, question func(view.Replica) (bool, time.Time), cases map[string]timed) {
	t.Helper()
	for name, c := range cases {
		got, recheck := question(given(c.changes...).Replica("b"))
		if got != c.want || until(recheck) != c.recheck {
			t.Errorf("%s: got %t and a recheck in %s, want %t and %s", name, got, until(recheck), c.want, c.recheck)
		}
	}
}

// detaching gives replica b an attachment whose deletion has lasted for a time.
func detaching(d time.Duration) func(*fixture) {
	a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: ago(d)}}
	return factsOfB(func(f *view.Facts) { f.Attachment = a })
}

func TestAway(t *testing.T) {
	checkTimed(t, view.Replica.Away, map[string]timed{
		"available":                  {nil, false, 0},
		"silent":                     {changes{silent("b")}, true, 0},
		"not placed":                 {changes{silent("b"), statusOfB(func(r *v1alpha1.Replica) { r.Node = "" })}, false, 0},
		"being fenced":               {changes{detaching(time.Second)}, false, view.FenceTimeout - time.Second},
		"its fence is overdue":       {changes{detaching(view.FenceTimeout)}, true, 0},
		"current, with such a fence": {changes{detaching(view.FenceTimeout), inState("b", current)}, false, 0},
	})
}

func TestExpired(t *testing.T) {
	away := func(d time.Duration) func(*fixture) {
		return statusOfB(func(r *v1alpha1.Replica) { r.AwaySince = ago(d) })
	}
	afterAMinute := func(f *fixture) { f.Mirror.Spec.ReplaceAfterSeconds = 60 }
	replacement := statusOfB(func(r *v1alpha1.Replica) { r.Replaces = "a" })
	failed := func(f *fixture) { f.Partition("b").Status.State = v1alpha1.PartitionFailed }
	checkTimed(t, view.Replica.Expired, map[string]timed{
		"not away":                       {nil, false, 0},
		"away for a minute":              {changes{away(time.Minute)}, false, 9 * time.Minute},
		"away for too long":              {changes{away(10 * time.Minute)}, true, 0},
		"being rebuilt":                  {changes{away(time.Hour), inState("b", syncing)}, false, 0},
		"failed":                         {changes{away(0), failed}, true, 0},
		"a replacement on a live node":   {changes{afterAMinute, replacement, away(time.Minute)}, false, view.MinReplacementTimeout - time.Minute},
		"a replacement on a silent node": {changes{afterAMinute, replacement, away(time.Minute), silent("b")}, true, 0},
	})
}

func TestFenceFailed(t *testing.T) {
	attached := factsOfB(func(f *view.Facts) { f.Attachment = &v1alpha1.NVMeVolumeAttachment{} })
	onLostHolder := func(f *fixture) { f.Volume.LostHolder = "b" }
	checkTimed(t, view.Replica.FenceFailed, map[string]timed{
		"the fence has not begun":      {changes{attached}, false, 0},
		"the node is silent":           {changes{attached, silent("b")}, true, 0},
		"the agent has time":           {changes{detaching(0)}, false, view.FenceTimeout},
		"its time is over":             {changes{detaching(view.FenceTimeout)}, true, 0},
		"on the lost node it has less": {changes{detaching(0), onLostHolder}, false, 2 * time.Second},
	})
}
