// Package network reads which network domains a PersistentVolume promises, and which reach its storage.
// The node affinity of a PersistentVolume cannot change, so every place that its volume gets later must be
// reachable from all domains in it.
package network

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Settings are those of the installation. The zero value has the chart's defaults.
type Settings struct {
	TopologyKey   string
	DefaultDomain v1alpha1.DomainName
}

// Key is the node label that holds the network domain.
func (s Settings) Key() string { return cmp.Or(s.TopologyKey, v1alpha1.TopologyKey) }

// Reaching returns the domains that reach a storage node, with its own first. The owner may be nil.
func (s Settings) Reaching(owner *v1alpha1.StorageNode) eligibility.Domains {
	return eligibility.DomainsOf(owner, cmp.Or(s.DefaultDomain, v1alpha1.DefaultNetworkDomain))
}

// Promised returns the domains in which Kubernetes runs the pods of a PersistentVolume, which may be nil.
// It returns none if the affinity does not limit them.
func (s Settings) Promised(pv *corev1.PersistentVolume) (all eligibility.Domains) {
	if pv == nil || pv.Spec.NodeAffinity == nil || pv.Spec.NodeAffinity.Required == nil {
		return nil
	}
	for _, term := range pv.Spec.NodeAffinity.Required.NodeSelectorTerms {
		i := slices.IndexFunc(term.MatchExpressions, func(e corev1.NodeSelectorRequirement) bool {
			return e.Key == s.Key() && e.Operator == corev1.NodeSelectorOpIn
		})
		if i < 0 {
			return nil
		}
		for _, value := range term.MatchExpressions[i].Values {
			all = append(all, v1alpha1.DomainName(value))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Lost returns the domains of a PersistentVolume that do not reach a storage node of its volume. It returns none
// without an owner, because a plugin may not have been told the default domain.
func (s Settings) Lost(pv *corev1.PersistentVolume, owner *v1alpha1.StorageNode) eligibility.Domains {
	if owner == nil {
		return nil
	}
	return s.Promised(pv).Without(s.Reaching(owner))
}

// Affinity is that of a PersistentVolume which these domains reach.
func (s Settings) Affinity(domains eligibility.Domains) *corev1.VolumeNodeAffinity {
	in := corev1.NodeSelectorRequirement{Key: s.Key(), Operator: corev1.NodeSelectorOpIn, Values: texts(domains)}
	return &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{in}}},
	}}
}

// Common returns the domains that reach each of these storage nodes.
func Common(nodes ...eligibility.Domains) (common eligibility.Domains) {
	for i, domains := range nodes {
		if i == 0 {
			common = domains
		}
		common = common.Within(domains)
	}
	return common
}

// Reaches reports whether a storage node reaches all of the others, as one that copies between them must.
func Reaches(node eligibility.Domains, others ...eligibility.Domains) bool {
	return len(node) > 0 && !slices.ContainsFunc(others, func(other eligibility.Domains) bool { return !slices.Contains(other, node[0]) })
}

// Text is "network domain a", or "network domains a, b".
func Text(domains eligibility.Domains) string {
	if len(domains) == 1 {
		return "network domain " + string(domains[0])
	}
	return "network domains " + strings.Join(texts(domains), ", ")
}

func texts(domains eligibility.Domains) (all []string) {
	for _, name := range domains {
		all = append(all, string(name))
	}
	return all
}
