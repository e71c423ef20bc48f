package eligibility

import (
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Domains are the network domains that reach a storage node or a volume, each once.
type Domains []v1alpha1.DomainName

// DomainsOf returns those of a storage node, with its own first. The owner is nil when no StorageNode
// describes the node. It reads the spec, since an agent of version 0.1.0 reports only the node's own domain.
func DomainsOf(owner *v1alpha1.StorageNode, byDefault v1alpha1.DomainName) Domains {
	if owner == nil {
		return Domains{byDefault}
	}
	own := Domains{owner.Spec.NetworkDomain}
	return append(own, Domains(owner.Spec.ReachableFrom).Without(own)...)
}

// Within returns those that are among the others too.
func (d Domains) Within(others Domains) Domains {
	return slices.DeleteFunc(slices.Clone(d), func(name v1alpha1.DomainName) bool { return !slices.Contains(others, name) })
}

// Without returns those that are not among the others.
func (d Domains) Without(others Domains) Domains {
	return slices.DeleteFunc(slices.Clone(d), func(name v1alpha1.DomainName) bool { return slices.Contains(others, name) })
}

// Meet reports whether a volume that these domains reach meets the requirement, which may be nil.
func (d Domains) Meet(t *v1alpha1.TopologyRequirement) bool {
	if t == nil {
		return true
	}
	for _, name := range t.All {
		if !slices.Contains(d, name) {
			return false
		}
	}
	return len(t.Requisite) == 0 || slices.ContainsFunc(t.Requisite, func(name v1alpha1.DomainName) bool { return slices.Contains(d, name) })
}
