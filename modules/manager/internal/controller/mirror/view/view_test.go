package view_test

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

const (
	size    = mirrortest.Size
	current = v1alpha1.ReplicaCurrent
	stale   = v1alpha1.ReplicaStale
	syncing = v1alpha1.ReplicaSyncing
)

type fixture = mirrortest.Fixture

// given returns a volume with a current replica a and a stale replica b, whose nodes are recorded, after some changes.
func given(changes ...func(*fixture)) *fixture {
	f := mirrortest.New(current, stale)
	for _, r := range f.Volume.Replicas() {
		r.Status.UID = r.Facts().Object.GetUID()
		r.Status.Node = r.Facts().Object.GetTargetNode()
	}
	for _, change := range changes {
		change(f)
	}
	return f
}

// changes are applied in their order.
type changes []func(*fixture)

func silent(name string) func(*fixture) {
	return func(f *fixture) { f.Silence(name, true) }
}

func inState(name string, state v1alpha1.ReplicaState) func(*fixture) {
	return func(f *fixture) { f.SetState(name, state) }
}

func factsOfB(change func(*view.Facts)) func(*fixture) {
	return func(f *fixture) { f.With("b", change) }
}

func statusOfB(change func(*v1alpha1.Replica)) func(*fixture) {
	return func(f *fixture) { change(f.Replica("b").Status) }
}

func conditionsOfB(conditions ...metav1.Condition) func(*fixture) {
	return func(f *fixture) { f.Partition("b").SetConditions(conditions) }
}

func ago(d time.Duration) *metav1.Time {
	return &metav1.Time{Time: mirrortest.Start.Add(-d)}
}

// until returns how long after the start a recheck time is, or 0 for the zero time.
func until(recheck time.Time) time.Duration {
	if recheck.IsZero() {
		return 0
	}
	return recheck.Sub(mirrortest.Start)
}

func names(replicas []view.Replica) string {
	var all []string
	for _, r := range replicas {
		all = append(all, r.Status.Name)
	}
	return strings.Join(all, " ")
}
