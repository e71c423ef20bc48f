package plan_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

type domains = eligibility.Domains

// newest returns the name and the topology of the newest replica.
func newest(p *mirrortest.Fixture) (string, *v1alpha1.TopologyRequirement) {
	r := &p.Mirror.Status.Replicas[len(p.Mirror.Status.Replicas)-1]
	return r.Name, model.StorageOf(p.NewReplica(r.Name)).Topology
}

func TestFirstReplicasShareARequestedDomain(t *testing.T) {
	p := mirrortest.New()
	p.Mirror.Status = v1alpha1.VolumeMirrorStatus{}
	p.Mirror.Spec.Replicas = 3
	p.Mirror.Spec.Partition.Topology = &v1alpha1.TopologyRequirement{Requisite: domains{"x", "y", "z"}, Preferred: domains{"z", "y"}}
	p.Expect(t, "Current")
	name, _ := newest(p)
	p.Export(name, "a")
	p.Reach(name, "hub", "x", "y")

	p.Expect(t, "a=Current, Current")
	p.Expect(t, "a=Current, Current") // the third waits for the choice of the second
	name, second := newest(p)
	if !slices.Equal(second.Requisite, domains{"x", "y"}) || !slices.Equal(second.Preferred, domains{"y"}) || second.All != nil {
		t.Errorf("the second replica asks for %+v", second)
	}
	p.Export(name, "b")
	p.Reach(name, "hub", "x", "z")

	p.Expect(t, "a=Current, b=Current, Current")
	if _, third := newest(p); !slices.Equal(third.Requisite, domains{"x"}) {
		t.Errorf("the third replica asks for %+v", third)
	}
}

func TestALaterReplicaNeedsAllDomainsOfThePersistentVolume(t *testing.T) {
	for name, c := range map[string]struct{ promised, want domains }{
		"a domain was added":   {domains{"default"}, domains{"default"}},
		"a domain was removed": {domains{"default", "x", "y"}, domains{"default", "x", "y"}},
		"it has none":          {nil, domains{"default", "x"}},
	} {
		p := mirrortest.New(current)
		p.Volume.PromisedDomains = c.promised
		p.Reach("a", "default", "x")
		p.Expect(t, "a=Current, Stale, Degraded")
		if _, got := newest(p); !slices.Equal(got.All, c.want) {
			t.Errorf("%s: the replica asks for %+v, want all of %v", name, got, c.want)
		}
	}
}

func TestAReplicaThatAsksForTooManyDomainsIsCreatedAgain(t *testing.T) {
	p := mirrortest.New(current)
	p.Reach("a", "default", "x")
	p.Decide()
	early, _ := newest(p)
	p.Volume.Facts[early] = view.Facts{Object: p.NewReplica(early)}
	p.Volume.PromisedDomains = domains{"default"}
	p.Expect(t, "a=Current, Removing, Stale, Degraded")
	if _, got := newest(p); !slices.Equal(got.All, p.Volume.PromisedDomains) {
		t.Errorf("its successor asks for %+v", got)
	}
}

func TestTheRebuilderReachesAllReplicas(t *testing.T) {
	p := mirrortest.New(current, stale)
	p.Reach("a", "rack-a", "pods")
	p.Reach("b", "rack-b", "pods")
	p.Expect(t, "a=Current, b=Stale, Degraded")
	message := meta.FindStatusCondition(p.Mirror.Status.Conditions, v1alpha1.ConditionReplicated).Message
	if !strings.Contains(message, "spec.reachableFrom") {
		t.Errorf("it does not say what it waits for: %s", message)
	}
	p.Reach("a", "rack-a", "pods", "rack-b")
	p.Expect(t, "a=Current, b=Stale, held by b, Degraded")
}

func TestTheCopyForACloneIsReachedFromTheDomainsOfItsSource(t *testing.T) {
	p := mirrortest.New()
	source := mirrortest.New(current)
	p.Volume.Source = source.Volume
	source.Volume.PromisedDomains = domains{"default", "x"}
	p.Mirror.Status.NetworkDomain = "default"
	p.Mirror.Spec.Partition.Topology = &v1alpha1.TopologyRequirement{Requisite: domains{"y"}}
	p.Add(view.CloneTargetName(p.Mirror), stale)
	if _, got := newest(p); !slices.Equal(got.All, source.Volume.PromisedDomains) || !slices.Equal(got.Requisite, domains{"y"}) {
		t.Errorf("it asks for %+v", got)
	}
}
