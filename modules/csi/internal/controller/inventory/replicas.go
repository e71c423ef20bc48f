package inventory

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// replicated is the capacity for volumes whose replicas each need a failure domain of their own.
func replicated(domains map[string]*Capacity, replicas int) (c Capacity) {
	all := slices.Collect(maps.Values(domains))
	if len(all) < replicas {
		return c
	}
	slices.SortFunc(all, func(a, b *Capacity) int { return cmp.Compare(b.Largest, a.Largest) })
	c.Largest = all[replicas-1].Largest
	var rest int64
	for _, d := range all {
		rest += d.Total
	}
	// A domain that has more than an equal share can hold one replica of everything, and no more.
	slices.SortFunc(all, func(a, b *Capacity) int { return cmp.Compare(b.Total, a.Total) })
	for ; replicas > 1 && all[0].Total > rest/int64(replicas); replicas-- {
		rest, all = rest-all[0].Total, all[1:]
	}
	c.Total = rest / int64(replicas)
	return c
}

// nowAndLater is the capacity of each failure domain for a volume's first replicas, and for those that can wait for their node.
func (i *Inventory) nowAndLater(ctx context.Context, want request.Capacity) (now, later map[string]*Capacity, err error) {
	if now, err = i.byFailureDomain(ctx, want, false); err != nil || want.Replicas <= want.MinCurrent {
		return now, now, err
	}
	later, err = i.byFailureDomain(ctx, want, true)
	return now, later, err
}

// Degraded returns with how many replicas a volume can begin, if the others fit only on nodes that are down. Otherwise it returns 0.
func (i *Inventory) Degraded(ctx context.Context, volume request.CreateVolume) (int32, error) {
	want, err := volume.Capacity()
	if err != nil {
		return 0, err
	}
	nodes, err := i.storageNodes(ctx)
	if err != nil || !slices.ContainsFunc(nodes, storageNode.isDown) {
		return 0, err
	}
	networks := []v1alpha1.DomainName{""}
	if t := volume.Topology; t != nil && len(t.Requisite) > 0 {
		networks = t.Requisite
	}
	most := 0
	for _, network := range networks {
		want.Domain = network
		now, later, err := i.nowAndLater(ctx, want)
		if err != nil {
			return 0, err
		}
		fitNow := countFitting(now, volume.Size)
		if fitNow >= want.Replicas {
			return 0, nil
		}
		if fitNow >= want.MinCurrent && countFitting(later, volume.Size) >= want.Replicas {
			most = max(most, fitNow)
		}
	}
	return int32(most), nil
}

// countFitting returns how many failure domains can hold a replica of this size in bytes.
func countFitting(domains map[string]*Capacity, size int64) int {
	count := 0
	for _, c := range domains {
		if c.Largest >= size {
			count++
		}
	}
	return count
}
