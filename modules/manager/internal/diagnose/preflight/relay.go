package preflight

import (
	"fmt"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// allowsMultiWriter knows the spellings of "true" that the CSI controller accepts.
func allowsMultiWriter(class *storagev1.StorageClass) bool {
	value := strings.ToLower(strings.TrimSpace(class.Parameters["allow-multi-writer"]))
	return slices.Contains([]string{"true", "yes", "y", "on", "1", "enabled", "enable"}, value)
}

// checkRelays checks what the nodes need to have a replicated volume two at a time. The relay is always over TCP.
func (c *Cluster) checkRelays(s subject, transport v1alpha1.Transport) {
	const check = "second node"
	outdated := c.nodesWithout(func(n *storagev1.CSINode) bool {
		// A node that cannot mirror has been named for that.
		return slices.Contains(features(n), v1alpha1.FeatureRelay) || !slices.Contains(features(n), v1alpha1.FeatureMirror)
	})
	if len(outdated) > 0 {
		s.add(Warning, check, fmt.Sprintf("the plugin on %s does not know its ReadWriteMany raw volumes", strings.Join(outdated, ", ")), "upgrade the plugin there")
	}
	noTarget := c.nodesWithout(func(n *storagev1.CSINode) bool { return !slices.Contains(features(n), v1alpha1.FeatureNoTarget) })
	if len(noTarget) > 0 {
		s.add(Warning, check, fmt.Sprintf("the module nvmet is missing on %s, so no volume is relayed from there to a second node, as a live migration needs", strings.Join(noTarget, ", ")),
			c.installModulesOn(noTarget))
	}
	if transport == v1alpha1.TransportTCP {
		return // nvme-tcp has been checked
	}
	noTCP := c.nodesWithout(func(n *storagev1.CSINode) bool { return !lacksModule(n, v1alpha1.TransportTCP) })
	if len(noTCP) > 0 {
		s.add(Warning, check, fmt.Sprintf("the module nvme-tcp is missing on %s, and a second node needs it with any transport", strings.Join(noTCP, ", ")), c.installModulesOn(noTCP))
	}
}
