package mirror

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type domains = eligibility.Domains

func (p *plan) reach(name string, from ...v1alpha1.DomainName) {
	p.with(name, func(f *facts) { f.domains = from })
}

// last returns the name and the topology of the newest replica.
func (p *plan) last() (string, *v1alpha1.TopologyRequirement) {
	r := &p.Status.Replicas[len(p.Status.Replicas)-1]
	return r.Name, model.StorageOf(p.newReplica(r, "ns")).Topology
}

func TestFirstReplicasShareARequestedDomain(t *testing.T) {
	p := given()
	p.Status, p.Spec.Replicas = v1alpha1.VolumeMirrorStatus{}, 3
	p.Spec.Partition.Topology = &v1alpha1.TopologyRequirement{Requisite: domains{"x", "y", "z"}, Preferred: domains{"z", "y"}}
	p.expect(t, "Current")
	name, _ := p.last()
	p.export(name, "a")
	p.reach(name, "hub", "x", "y")

	p.expect(t, "a=Current, Current")
	p.expect(t, "a=Current, Current") // the third waits for the choice of the second
	name, second := p.last()
	if !slices.Equal(second.Requisite, domains{"x", "y"}) || !slices.Equal(second.Preferred, domains{"y"}) || second.All != nil {
		t.Errorf("the second replica asks for %+v", second)
	}
	p.export(name, "b")
	p.reach(name, "hub", "x", "z")

	p.expect(t, "a=Current, b=Current, Current")
	if _, third := p.last(); !slices.Equal(third.Requisite, domains{"x"}) {
		t.Errorf("the third replica asks for %+v", third)
	}
}

func TestALaterReplicaNeedsAllDomainsOfThePersistentVolume(t *testing.T) {
	for name, c := range map[string]struct{ promised, want domains }{
		"a domain was added":   {domains{"default"}, domains{"default"}},
		"a domain was removed": {domains{"default", "x", "y"}, domains{"default", "x", "y"}},
		"it has none":          {nil, domains{"default", "x"}},
	} {
		p := given(current)
		p.promised = c.promised
		p.reach("a", "default", "x")
		p.expect(t, "a=Current, Stale, Degraded")
		if _, got := p.last(); !slices.Equal(got.All, c.want) {
			t.Errorf("%s: the replica asks for %+v, want all of %v", name, got, c.want)
		}
	}
}

func TestAReplicaThatAsksForTooManyDomainsIsCreatedAgain(t *testing.T) {
	p := given(current)
	p.reach("a", "default", "x")
	p.decide()
	early, _ := p.last()
	p.facts[early] = facts{volume: p.newReplica(p.Status.Replica(early), "ns")}
	p.promised = domains{"default"}
	p.expect(t, "a=Current, Removing, Stale, Degraded")
	if _, got := p.last(); !slices.Equal(got.All, p.promised) {
		t.Errorf("its successor asks for %+v", got)
	}
}

func TestTheRebuilderReachesAllReplicas(t *testing.T) {
	p := given(current, stale)
	p.reach("a", "rack-a", "pods")
	p.reach("b", "rack-b", "pods")
	p.expect(t, "a=Current, b=Stale, Degraded")
	if !strings.Contains(p.troubles(), "spec.reachableFrom") {
		t.Errorf("it does not say what it waits for: %s", p.troubles())
	}
	p.reach("a", "rack-a", "pods", "rack-b")
	p.expect(t, "a=Current, b=Stale, held by b, Degraded")
}

func TestTheCopyForACloneIsReachedFromTheDomainsOfItsSource(t *testing.T) {
	p := given()
	p.source = given(current)
	p.source.promised, p.Status.NetworkDomain = domains{"default", "x"}, "default"
	p.Spec.Partition.Topology = &v1alpha1.TopologyRequirement{Requisite: domains{"y"}}
	p.add(v1alpha1.Replica{Name: guestName(p.VolumeMirror)}, stale, "")
	if _, got := p.last(); !slices.Equal(got.All, p.source.promised) || !slices.Equal(got.Requisite, domains{"y"}) {
		t.Errorf("it asks for %+v", got)
	}
}
