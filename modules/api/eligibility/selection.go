package eligibility

import (
	"fmt"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Selection is the nodes and drives that a class may use. The zero value selects all.
type Selection struct {
	nodes, drives labels.Selector
	// domainLabel is a label that nodes must have.
	domainLabel string
}

// Select parses the selectors of the rules.
func Select(rules v1alpha1.PlacementRules) (s Selection, err error) {
	if rules.NodeSelector != "" {
		if s.nodes, err = labels.Parse(rules.NodeSelector); err != nil {
			return Selection{}, fmt.Errorf("nodeSelector %q is no label selector: %w", rules.NodeSelector, err)
		}
	}
	if rules.DriveSelector != "" {
		if s.drives, err = labels.Parse(rules.DriveSelector); err != nil {
			return Selection{}, fmt.Errorf("driveSelector %q is no label selector: %w", rules.DriveSelector, err)
		}
	}
	if rules.Spread == v1alpha1.SpreadRequired {
		s.domainLabel = rules.FailureDomain
	}
	return s, nil
}

// Node is why a node with these labels is not selected.
func (s Selection) Node(nodeLabels map[string]string) Reason {
	switch _, inDomain := nodeLabels[s.domainLabel]; {
	case s.nodes != nil && !s.nodes.Matches(labels.Set(nodeLabels)):
		return NodeNotSelected
	case s.domainLabel != "" && !inDomain:
		return NoFailureDomain
	}
	return ""
}

// Drive is why a drive with this claim is not selected for volumes of the backend. A label of the
// claim replaces the device's label with the same key.
func (s Selection) Drive(device *v1alpha1.NVMeDevice, claim *v1alpha1.NVMeDeviceClaim, b *backend.Backend) Reason {
	switch {
	case s.drives != nil && !s.drives.Matches(labels.Merge(device.Labels, claim.Labels)):
		return DriveNotSelected
	case claim.Spec.Layout != "" && claim.Spec.Layout != b.Layout:
		return OtherLayout
	}
	return ""
}
