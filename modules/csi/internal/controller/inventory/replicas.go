package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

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

func isDown(node v1alpha1.RDMAStorageNode) bool {
	return !meta.IsStatusConditionTrue(node.Status.Conditions, v1alpha1.ConditionReady)
}

func asReady(node *v1alpha1.RDMAStorageNode) *v1alpha1.RDMAStorageNode {
	if isDown(*node) {
		node = node.DeepCopy()
		meta.SetStatusCondition(&node.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue})
	}
	return node
}

// Degraded returns with how many replicas a volume can begin, if the others fit only on nodes that are down. Otherwise it returns 0.
func (i *Inventory) Degraded(ctx context.Context, volume request.CreateVolume) (int32, error) {
	var nodes v1alpha1.RDMAStorageNodeList
	want, err := volume.Capacity()
	if err = errors.Join(err, i.cached.List(ctx, &nodes, client.UnsafeDisableDeepCopy)); err != nil || !slices.ContainsFunc(nodes.Items, isDown) {
		return 0, err
	}
	withRoom := func(domains map[string]*Capacity) int {
		return len(slices.DeleteFunc(slices.Collect(maps.Values(domains)), func(c *Capacity) bool { return c.Largest < volume.Size }))
	}
	networks, most := []v1alpha1.DomainName{""}, 0
	if t := volume.Topology; t != nil && len(t.Requisite) > 0 {
		networks = t.Requisite
	}
	for _, want.Domain = range networks {
		now, later, err := i.nowAndLater(ctx, want)
		if err != nil || withRoom(now) >= want.Replicas {
			return 0, err
		}
		if withRoom(now) >= want.MinCurrent && withRoom(later) >= want.Replicas {
			most = max(most, withRoom(now))
		}
	}
	return int32(most), nil
}
