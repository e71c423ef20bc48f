package request

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Canonical names of the parameters of placement.
const (
	ParameterNodeSelector  = "node-selector"
	ParameterDriveSelector = "drive-selector"
	ParameterSpread        = "spread"
	ParameterSpreadBy      = "spread-by-label"
	ParameterFailureDomain = "failure-domain"
	ParameterTogetherBy    = "keep-together-by-label"
	ParameterPreferPodNode = "prefer-pod-node"
	ParameterMoveToExpand  = "move-to-expand"
)

// These limits keep selectors and the names of groups within those of the API.
const (
	maxSelector    = 4096
	maxGroupLabels = 8
)

// selectedNodeAnnotation is set on a claim by Kubernetes' scheduler, if its class binds late.
const selectedNodeAnnotation = "volume.kubernetes.io/selected-node"

// Placement is what a class says about where its volumes go.
type Placement struct {
	// Rules get their groups and their preferred node from the claim.
	Rules v1alpha1.PlacementRules `json:"rules,omitzero"`
	// SpreadBy and TogetherBy are the sorted keys of the claim's labels that name its groups.
	SpreadBy      []string `json:"spreadBy,omitempty"`
	TogetherBy    []string `json:"togetherBy,omitempty"`
	PreferPodNode bool     `json:"preferPodNode,omitempty"`
}

func parsePlacement(values map[string]string) (p Placement, err error) {
	p.PreferPodNode, p.Rules.MoveToExpand = values[ParameterPreferPodNode] == yes, values[ParameterMoveToExpand] == yes
	if spread := v1alpha1.Spread(values[ParameterSpread]); spread != v1alpha1.SpreadPreferred {
		p.Rules.Spread = spread
	}
	var faults [4]error
	p.Rules.NodeSelector, faults[0] = parseSelector(values, ParameterNodeSelector)
	p.Rules.DriveSelector, faults[1] = parseSelector(values, ParameterDriveSelector)
	p.SpreadBy, faults[2] = parseLabelKeys(values, ParameterSpreadBy, maxGroupLabels)
	p.TogetherBy, faults[3] = parseLabelKeys(values, ParameterTogetherBy, maxGroupLabels)
	domain, err := parseLabelKeys(values, ParameterFailureDomain, 1)
	if err = errors.Join(append(faults[:], err)...); err != nil {
		return Placement{}, err
	}
	p.Rules.FailureDomain = strings.Join(domain, "")
	for _, name := range []string{ParameterSpreadBy, ParameterFailureDomain} {
		separatesReplicas := name == ParameterFailureDomain && cmp.Or(values[ParameterReplicas], "1") != "1"
		if values[name] != "" && p.Rules.Spread == v1alpha1.SpreadOff && !separatesReplicas {
			return Placement{}, invalidf("parameter %s %s: has no effect with %s %q", name, shown(values[name]), ParameterSpread, v1alpha1.SpreadOff)
		}
	}
	if p.Rules.Spread == v1alpha1.SpreadRequired && len(p.SpreadBy) > 0 && slices.Equal(p.SpreadBy, p.TogetherBy) {
		return Placement{}, invalidf("parameters %s and %s are both %s: the same volumes cannot be required to be apart and together",
			ParameterSpreadBy, ParameterTogetherBy, shown(values[ParameterSpreadBy]))
	}
	return p, nil
}

// parseSelector returns the canonical form of a label selector. It also takes YAML's "key: value".
func parseSelector(values map[string]string, name string) (string, error) {
	lines := strings.FieldsFunc(strings.ReplaceAll(values[name], ":", "="), func(r rune) bool { return r == '\n' || r == '\r' })
	selector, err := labels.Parse(strings.Join(lines, ","))
	switch {
	case err != nil:
		return "", invalidf("parameter %s %s: want a label selector such as \"tier=fast\" or \"zone in (a,b)\": %v", name, shown(values[name]), err)
	case len(selector.String()) > maxSelector:
		return "", invalidf("parameter %s %s: at most %d bytes", name, shown(values[name]), maxSelector)
	}
	return selector.String(), nil
}

func parseLabelKeys(values map[string]string, name string, most int) ([]string, error) {
	keys := slices.Compact(slices.Sorted(strings.FieldsSeq(strings.ReplaceAll(values[name], ",", " "))))
	if len(keys) > most {
		return nil, invalidf("parameter %s %s: names %d labels, at most %d", name, shown(values[name]), len(keys), most)
	}
	for _, key := range keys {
		if problems := validation.IsQualifiedName(key); len(problems) > 0 {
			return nil, invalidf("parameter %s %s: want the key of a label, without a value: %s", name, shown(key), problems[0])
		}
	}
	return keys, nil
}

// NeedsClaim reports whether the rules are incomplete without ForClaim.
func (p Placement) NeedsClaim() bool { return p.PreferPodNode || len(p.SpreadBy)+len(p.TogetherBy) > 0 }

// ForClaim returns the rules for a claim with this namespace, labels and annotations.
func (p Placement) ForClaim(namespace string, claimLabels, annotations map[string]string) v1alpha1.PlacementRules {
	rules := p.Rules
	rules.SpreadGroup, rules.TogetherGroup = groupName(namespace, claimLabels, p.SpreadBy), groupName(namespace, claimLabels, p.TogetherBy)
	if p.PreferPodNode {
		rules.PreferredNode = annotations[selectedNodeAnnotation]
	}
	return rules
}

// groupName is "namespace/key=value,key=value" for the keys that the claim has; empty if it has none.
func groupName(namespace string, claimLabels map[string]string, keys []string) string {
	var pairs []string
	for _, key := range keys {
		if value, has := claimLabels[key]; has {
			pairs = append(pairs, key+"="+value)
		}
	}
	if len(pairs) == 0 {
		return ""
	}
	return namespace + "/" + strings.Join(pairs, ",")
}
