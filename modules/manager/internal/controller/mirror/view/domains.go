package view

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// While a volume is created, each replica must share a requested network domain with the replicas before it. The
// PersistentVolume gets the domains that reach all replicas, and each of those domains must reach every later replica.

// Domains returns the network domains in which pods may use the volume.
func (v *Volume) Domains() eligibility.Domains {
	if len(v.PromisedDomains) > 0 {
		return v.PromisedDomains
	}
	own := slices.DeleteFunc(v.NotRemoving(), Replica.IsCloneTarget)
	if common := network.Common(domainsOf(own)...); len(common) > 0 {
		return common
	}
	return eligibility.Domains{v.Mirror.Status.NetworkDomain}
}

// DomainChoices returns the network domains that a volume which is being created can still have.
func (v *Volume) DomainChoices() eligibility.Domains {
	domains := v.Domains()
	if requested := domains.Within(RequestedTopology(v.Mirror).Requisite); len(requested) > 0 {
		return requested
	}
	return domains
}

// Addable returns how many of the missing replicas may be placed at once. Two replicas that both had a choice of
// domains might end up without a common one.
func (v *Volume) Addable() int32 {
	isUnplaced := func(r Replica) bool { return r.Status.Node == "" }
	switch {
	case !v.Creating():
		return v.Missing()
	case slices.ContainsFunc(v.NotRemoving(), isUnplaced):
		return 0
	case len(v.DomainChoices()) == 1:
		return v.Missing()
	}
	return min(1, v.Missing())
}

// Overconstrained reports whether an unplaced replica asks for more domains than the PersistentVolume has.
// Such a replica was created before the PersistentVolume, and its topology is immutable.
func (r Replica) Overconstrained() bool {
	promised := r.Volume.PromisedDomains
	if r.Status.Node != "" || len(promised) == 0 {
		return false
	}
	topology := model.StorageOf(r.Facts().Object).Topology
	return topology != nil && len(eligibility.Domains(topology.All).Without(promised)) > 0
}

// RequestedTopology returns the topology that the volume was created with.
func RequestedTopology(m *v1alpha1.VolumeMirror) v1alpha1.TopologyRequirement {
	return ptr.Deref(model.StorageOf(m).Topology, v1alpha1.TopologyRequirement{})
}

// domainsOf returns the network domains of each of the replicas that is placed.
func domainsOf(replicas []Replica) []eligibility.Domains {
	var all []eligibility.Domains
	for _, r := range replicas {
		if domains := r.Facts().Domains; len(domains) > 0 {
			all = append(all, domains)
		}
	}
	return all
}
