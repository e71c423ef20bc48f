package mirror

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// While a volume is created, each replica must share a requested network domain with those before it. The
// PersistentVolume gets the domains that reach them all, and each of those must reach every later replica.

// domainsOf returns those of each replica that is placed.
func (p *plan) domainsOf(replicas []*v1alpha1.Replica) (all []eligibility.Domains) {
	for _, r := range replicas {
		if domains := p.facts[r.Name].domains; len(domains) > 0 {
			all = append(all, domains)
		}
	}
	return all
}

// domains are those in which pods may use the volume.
func (p *plan) domains() eligibility.Domains {
	if len(p.promised) > 0 {
		return p.promised
	}
	own := slices.DeleteFunc(p.members(), func(r *v1alpha1.Replica) bool { return p.isGuest(r.Name) })
	if common := network.Common(p.domainsOf(own)...); len(common) > 0 {
		return common
	}
	return eligibility.Domains{p.Status.NetworkDomain}
}

// requested is the topology that the volume was created with.
func (p *plan) requested() v1alpha1.TopologyRequirement {
	return ptr.Deref(model.StorageOf(p.VolumeMirror).Topology, v1alpha1.TopologyRequirement{})
}

// choices are the domains that a volume which is being created can still have.
func (p *plan) choices() eligibility.Domains {
	if requested := p.domains().Within(p.requested().Requisite); len(requested) > 0 {
		return requested
	}
	return p.domains()
}

// topology is that of a new replica, unless it is the first of the volume.
func (p *plan) topology(r *v1alpha1.Replica) *v1alpha1.TopologyRequirement {
	switch t := p.requested(); {
	case p.source != nil && r.Name == guestName(p.VolumeMirror):
		t.All = p.source.domains() // the holder of the source writes to it
		return &t
	case v1alpha1.MayHoldData(p.VolumeMirror):
		return &v1alpha1.TopologyRequirement{All: p.domains()}
	default:
		return &v1alpha1.TopologyRequirement{Requisite: p.choices(), Preferred: eligibility.Domains(t.Preferred).Within(p.choices())}
	}
}

// addable is how many of the missing replicas may be placed at once. Two that had a choice of domains
// might end up without a common one.
func (p *plan) addable() int32 {
	switch {
	case v1alpha1.MayHoldData(p.VolumeMirror):
		return p.missing()
	case slices.ContainsFunc(p.members(), func(r *v1alpha1.Replica) bool { return r.Node == "" }):
		return 0
	case len(p.choices()) == 1:
		return p.missing()
	}
	return min(1, p.missing())
}

// retireOverconstrained removes the unplaced replicas that ask for more domains than the PersistentVolume
// has. They were created before it, and their topology is immutable.
func (p *plan) retireOverconstrained() {
	for _, r := range p.members() {
		t := model.StorageOf(p.facts[r.Name].volume).Topology
		if r.Node == "" && t != nil && len(p.promised) > 0 && len(eligibility.Domains(t.All).Without(p.promised)) > 0 {
			p.remove(r, "the volume needs fewer network domains")
		}
	}
}

// reaches reports whether the storage node of a replica reaches these replicas.
func (p *plan) reaches(r *v1alpha1.Replica, others []*v1alpha1.Replica) bool {
	return network.Reaches(p.facts[r.Name].domains, p.domainsOf(others)...)
}

// isolatedAdvice is for a volume without a pod, none of whose storage nodes can copy it.
const isolatedAdvice = "the networkDomain of one of its storage nodes to be in spec.reachableFrom of the others, or, once its claim is bound, for a pod to use it"
