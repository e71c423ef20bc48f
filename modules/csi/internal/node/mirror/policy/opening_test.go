package policy

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestWithWhichReplicasAVolumeIsOpened(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*v1alpha1.VolumeMirrorStatus)
		want   string
	}{
		"after an orderly stop": {func(s *v1alpha1.VolumeMirrorStatus) { s.Open = false }, "ab"},
		"after a crash of another holder": {
			func(s *v1alpha1.VolumeMirrorStatus) { s.Checkpoint = &v1alpha1.Checkpoint{ID: "earlier-1"} }, "a",
		},
		"after its own crash, its own replica has no counters": {
			func(s *v1alpha1.VolumeMirrorStatus) { s.Checkpoint = &v1alpha1.Checkpoint{ID: "holder-1"} }, "b",
		},
		"one has lost its write cache": {func(s *v1alpha1.VolumeMirrorStatus) { s.Replica("a").WriteCache = "earlier" }, "b"},
		"both have lost their write caches": {
			func(s *v1alpha1.VolumeMirrorStatus) {
				s.Replica("a").WriteCache, s.Replica("b").WriteCache = "earlier", "earlier"
			}, "a",
		},
		"a kept cache counts more than counters": {
			func(s *v1alpha1.VolumeMirrorStatus) {
				s.Checkpoint, s.Replica("b").WriteCache = &v1alpha1.Checkpoint{ID: "holder-1"}, "earlier"
			},
			"a",
		},
	} {
		o, members := mirrorOf("a", "b")
		o.Status.Open = true
		o.Status.Holder.NodeID = "a"
		c.change(&o.Status)
		if got := joined(FirstMembers(o, legsOf(members))); got != c.want {
			t.Errorf("%s: the members are %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyTheMembersStayCurrentAtTheStart(t *testing.T) {
	o, members := mirrorOf("a", "b", "c", "d")
	o.Status.Replica("d").State, o.Status.Replica("d").Intact = v1alpha1.ReplicaStale, true
	reached := legsOf(members[:2])
	if got := slices.Sorted(maps.Keys(IntactBeside(o, reached))); !slices.Equal(got, []string{"c", "d"}) {
		t.Errorf("the intact replicas are %v", got)
	}
	MarkOpen(&o.Status, reached[:1], reached, time.Now())
	if current := o.Status.In(v1alpha1.ReplicaCurrent); len(current) != 1 || current[0].Name != "a" || o.Status.Replica("d").Intact {
		t.Errorf("the replicas are %+v", o.Status.Replicas)
	}
	if got := IntactBeside(o, nil); !o.Status.Open || got != nil {
		t.Errorf("open is %t, and the intact replicas are %v", o.Status.Open, got)
	}
}
