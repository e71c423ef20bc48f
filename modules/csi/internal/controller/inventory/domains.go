package inventory

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// NodeDomains are the network domains that reach a storage node.
func (i *Inventory) NodeDomains(ctx context.Context, node string) (eligibility.Domains, error) {
	owner, err := i.owner(ctx, node)
	return eligibility.DomainsOf(owner, i.defaultDomain), err
}

// Domains are the network domains that reach all replicas of a volume.
func (i *Inventory) Domains(ctx context.Context, volume v1alpha1.Slice) (eligibility.Domains, error) {
	common, err := i.NodeDomains(ctx, volume.GetTargetNode())
	if err != nil {
		return nil, err
	}
	for _, r := range model.Of(volume).Replicas {
		if r.Node == "" || r.Guest || r.State == v1alpha1.ReplicaRemoving || r.Name == model.SeedName(model.HandleOf(volume)) {
			continue
		}
		domains, err := i.NodeDomains(ctx, r.Node)
		if err != nil {
			return nil, err
		}
		common = common.Within(domains)
	}
	return common, nil
}

// Promise returns the domains for the PersistentVolume of a new volume. If that began with too few replicas, it
// leaves out those that would keep the others off the nodes that are down. It also leaves out those that were not
// requested, if no node could otherwise replace a replica.
func (i *Inventory) Promise(ctx context.Context, volume v1alpha1.Slice, want *v1alpha1.TopologyRequirement) (eligibility.Domains, error) {
	promised, err := i.Domains(ctx, volume)
	m := model.Of(volume).Mirror
	if err != nil || m == nil || m.Spec.InitialReplicas == 0 && len(promised) < 2 {
		return promised, err
	}
	nodes, err := i.storageNodes(ctx)
	if err != nil {
		return nil, err
	}
	var all []eligibility.Domains
	for _, node := range nodes {
		domains := eligibility.DomainsOf(node.owner, i.defaultDomain)
		awaited := m.Spec.InitialReplicas > 0 && node.isDown()
		fewer := promised.Within(domains)
		if awaited && len(fewer) > 0 && fewer.Meet(want) {
			promised = fewer
		}
		all = append(all, domains)
	}
	if m.Spec.Replicas < 2 || want == nil || len(want.Requisite) == 0 {
		return promised, nil
	}
	return withSpare(promised, want.Requisite, all, int(m.Spec.Replicas)), nil
}

// withSpare returns the most of the domains that reach more nodes than the volume has replicas, or all if no choice
// does. It keeps the requested ones.
func withSpare(promised, requested eligibility.Domains, nodes []eligibility.Domains, replicas int) eligibility.Domains {
	var best eligibility.Domains
	for _, spare := range nodes {
		fewer := promised.Within(spare)
		if len(fewer) <= len(best) || len(promised.Within(requested).Without(fewer)) > 0 {
			continue
		}
		if reached := slices.DeleteFunc(slices.Clone(nodes), func(d eligibility.Domains) bool { return len(fewer.Without(d)) > 0 }); len(reached) > replicas {
			best = fewer
		}
	}
	if len(best) == 0 {
		return promised
	}
	return best
}
