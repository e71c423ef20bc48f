package preflight

import (
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// namedVolumes is how many PersistentVolumes a finding names.
const namedVolumes = 3

// checkDomains compares the network domains that reach a storage node with the nodes and the volumes that there are.
func (c *Cluster) checkDomains(s subject, owner *v1alpha1.StorageNode) {
	const check = "network domains"
	var labelled, lost eligibility.Domains
	for i := range c.Nodes {
		labelled = append(labelled, v1alpha1.DomainName(c.Nodes[i].Labels[c.Network.Key()]))
	}
	var volumes []string
	for _, pv := range c.Stored[owner.Name] {
		if domains := c.Network.Lost(pv, owner); len(domains) > 0 {
			lost, volumes = append(lost, domains.Without(lost)...), append(volumes, pv.Name)
		}
	}
	unused := eligibility.Domains(owner.Spec.ReachableFrom).Without(labelled)
	if len(unused) > 0 {
		s.add(Warning, check, fmt.Sprintf("spec.reachableFrom has %s, and no node has that in its label %s", network.Text(unused), c.Network.Key()),
			"correct the name, or label the nodes; kubectl edit storagenode "+owner.Name)
	}
	slices.Sort(volumes)
	if len(volumes) > namedVolumes {
		volumes = append(volumes[:namedVolumes], fmt.Sprintf("%d more", len(volumes)-namedVolumes))
	}
	if len(lost) > 0 {
		s.add(Warning, check, fmt.Sprintf("the node is not reachable from %s, where the pods of these PersistentVolumes may run: %s", network.Text(lost), strings.Join(volumes, ", ")),
			"add that to spec.reachableFrom of the StorageNode, or move the volumes with kubectl distort migrate")
	}
	if len(unused)+len(lost) == 0 && len(owner.Spec.ReachableFrom) > 0 {
		s.pass(check, "reachable from "+network.Text(c.Network.Reaching(owner)))
	}
}
