package eligibility

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDomainsOfANodeBeginWithItsOwn(t *testing.T) {
	owner := &v1alpha1.StorageNode{Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "b", ReachableFrom: Domains{"a", "b", "c"}}}
	if got := DomainsOf(owner, "default"); !slices.Equal(got, Domains{"b", "a", "c"}) {
		t.Errorf("with a StorageNode: %v", got)
	}
	if got := DomainsOf(nil, "default"); !slices.Equal(got, Domains{"default"}) {
		t.Errorf("without one: %v", got)
	}
}

func TestDomainsMeetARequirement(t *testing.T) {
	for name, c := range map[string]struct {
		topology *v1alpha1.TopologyRequirement
		want     bool
	}{
		"none":                  {nil, true},
		"one of the requisite":  {&v1alpha1.TopologyRequirement{Requisite: Domains{"c", "b"}}, true},
		"none of the requisite": {&v1alpha1.TopologyRequirement{Requisite: Domains{"c"}}, false},
		"all":                   {&v1alpha1.TopologyRequirement{All: Domains{"b", "a"}}, true},
		"not all":               {&v1alpha1.TopologyRequirement{Requisite: Domains{"a"}, All: Domains{"a", "c"}}, false},
	} {
		if got := (Domains{"a", "b"}).Meet(c.topology); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
