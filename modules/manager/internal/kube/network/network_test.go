package network

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
)

func TestPromised(t *testing.T) {
	ours := Settings{TopologyKey: "example.com/net"}
	term := func(s Settings, domains eligibility.Domains) corev1.NodeSelectorTerm {
		return s.Affinity(domains).Required.NodeSelectorTerms[0]
	}
	a, ab := eligibility.Domains{"a"}, eligibility.Domains{"a", "b"}
	for name, c := range map[string]struct {
		terms []corev1.NodeSelectorTerm
		want  eligibility.Domains
	}{
		"one term":                       {[]corev1.NodeSelectorTerm{term(ours, ab)}, ab},
		"a term for each":                {[]corev1.NodeSelectorTerm{term(ours, ab[1:]), term(ours, a), term(ours, a)}, ab},
		"a term that admits all domains": {[]corev1.NodeSelectorTerm{term(ours, a), term(Settings{TopologyKey: corev1.LabelHostname}, a)}, nil},
	} {
		pv := &corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: c.terms}}}}
		if got := ours.Promised(pv); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
