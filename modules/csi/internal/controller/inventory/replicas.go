package inventory

import (
	"cmp"
	"maps"
	"slices"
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
