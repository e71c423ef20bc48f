package plan_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

const (
	followDelay  = 5 * time.Minute
	notFollowing = "a=Current, b=Current, held by pod, Replicated"
)

// following returns a volume that follows its pod, which has just started on the node "pod".
func following() *mirrortest.Fixture {
	f := mirrortest.New(v1alpha1.ReplicaCurrent, v1alpha1.ReplicaCurrent)
	f.Mirror.Spec.Partition.Placement.FollowPodAfterSeconds = int32(followDelay.Seconds())
	f.Publish()
	return f
}

func noCapacity(view.Replica, string) string { return "no capacity" }

// mustFollow returns the name of the replica that is to take the place of old on the pod's node.
func mustFollow(t *testing.T, f *mirrortest.Fixture, old string) string {
	t.Helper()
	f.Decide()
	next, listed := f.Replica(old).Replacement()
	if !listed {
		t.Fatalf("replica %s has no replacement: %+v", old, f.Mirror.Status.Replicas)
	}
	if to := f.NewReplica(next.Status.Name).GetAnnotations()[v1alpha1.DestinationAnnotation]; to != "pod" {
		t.Fatalf("its replacement goes to %q", to)
	}
	return next.Status.Name
}

func TestAReplicaFollowsItsPodAfterTheDelay(t *testing.T) {
	f := following()
	f.Expect(t, notFollowing)
	if want := mirrortest.Start.Add(followDelay); !f.Result.RequeueAt.Equal(want) {
		t.Errorf("it is decided again at %s, want %s", f.Result.RequeueAt, want)
	}
	f.Advance(followDelay)
	next := mustFollow(t, f, "a")
	if again := mustFollow(t, f, "a"); again != next {
		t.Errorf("replica %s was given up for %s before it had an object", next, again)
	}

	// The new replica itself may take the last capacity of the node.
	f.Export(next, "pod")
	f.Cluster.RefusesMove = noCapacity
	f.Grant()
	f.ExpectMigrating(t, v1alpha1.ReasonCopying)
	f.SetState(next, v1alpha1.ReplicaCurrent)
	f.Decide()
	if !f.Replica("a").Status.Leaving || f.Replica("b").Status.Leaving {
		t.Errorf("only replica a should leave: %+v", f.Mirror.Status.Replicas)
	}
}

func TestWhichReplicaFollows(t *testing.T) {
	for name, change := range map[string]func(*mirrortest.Fixture){
		"the one in the pod's zone": func(f *mirrortest.Fixture) {
			f.With("b", func(facts *view.Facts) { facts.InHoldersZone = true })
		},
		"the one that placement allows": func(f *mirrortest.Fixture) {
			f.Cluster.RefusesMove = func(r view.Replica, _ string) string { return map[string]string{"a": "wrong zone"}[r.Status.Name] }
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := following()
			change(f)
			f.Advance(followDelay)
			mustFollow(t, f, "b")
		})
	}
}

func TestNoReplicaFollows(t *testing.T) {
	for name, change := range map[string]func(*mirrortest.Fixture){
		"without the rule":         func(f *mirrortest.Fixture) { f.Mirror.Spec.Partition.Placement.FollowPodAfterSeconds = 0 },
		"one is on the pod's node": func(f *mirrortest.Fixture) { f.Partition("b").Spec.NodeName = "pod" },
		"one is away":              func(f *mirrortest.Fixture) { f.Silence("b", true) },
		"the node cannot take one": func(f *mirrortest.Fixture) {
			f.Cluster.RefusesMove = noCapacity
		},
	} {
		f := following()
		change(f)
		f.Advance(followDelay)
		f.Decide()
		if len(f.Mirror.Status.Replicas) != 2 {
			t.Errorf("%s: the replicas are %+v", name, f.Mirror.Status.Replicas)
		}
	}
}

func TestAVolumeSaysWhyItStays(t *testing.T) {
	f := following()
	f.Cluster.RefusesMove = noCapacity
	f.Decide()
	if said := f.Volume.Following.Refusal; said != "" {
		t.Errorf("before the delay is over it says %q", said)
	}
	f.Advance(followDelay)
	f.Decide()
	if said := f.Volume.Following.Refusal; !strings.HasSuffix(said, "node pod cannot take it: no capacity") {
		t.Errorf("it says %q", said)
	}
}

func TestFollowingIsCancelled(t *testing.T) {
	for name, change := range map[string]func(f *mirrortest.Fixture, next string){
		"the pod moves on": func(f *mirrortest.Fixture, _ string) {
			f.Mirror.SetHolder(&v1alpha1.MirrorHolder{NodeID: "other", ID: "later", Published: true}, f.Volume.Now)
		},
		"the other replica is lost": func(f *mirrortest.Fixture, _ string) { f.SetState("b", v1alpha1.ReplicaStale) },
		"another volume has taken the capacity": func(f *mirrortest.Fixture, next string) {
			f.Cluster.RefusesMove = noCapacity
			f.Partition(next).Spec.NodeName = ""
			f.Partition(next).Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionPlaced, Status: metav1.ConditionFalse}}
		},
	} {
		f := following()
		f.Advance(followDelay)
		next := mustFollow(t, f, "a")
		f.Export(next, "pod")
		change(f, next)
		f.Decide()
		if !f.Replica(next).Removing() || !f.Replica("a").Current() {
			t.Errorf("%s: the replicas are %+v", name, f.Mirror.Status.Replicas)
		}
	}
}

func TestACancelledMigrationToThePodDoesNotGoOnBeforeTheDelay(t *testing.T) {
	f := following()
	f.Mirror.Spec.Migration = &v1alpha1.Migration{Replica: "a", To: "pod"}
	next := mustFollow(t, f, "a")
	f.Export(next, "pod")
	f.Mirror.Spec.Migration = nil
	f.Decide()
	if !f.Replica(next).Removing() {
		t.Errorf("the replicas are %+v", f.Mirror.Status.Replicas)
	}
}

func TestTheReplicaBesideThePodStaysWhenFewerAreWanted(t *testing.T) {
	f := following()
	f.Partition("b").Spec.NodeName = "pod"
	f.Mirror.Spec.Replicas = 1
	f.Decide()
	if !f.Replica("a").Status.Leaving || f.Replica("b").Status.Leaving {
		t.Errorf("only replica a should leave: %+v", f.Mirror.Status.Replicas)
	}
}
