package mirror

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/plan"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// slotLedger remembers, by the name of the mirror, the rebuilds that the cache may not show yet and the rebuilds that
// wait for a slot. Its zero value is empty.
type slotLedger struct {
	// started has the view.RebuildingNodes of each mirror, as last read from the API server or written.
	started map[string][]string
	waiting map[string]plan.SlotRequest
}

// record remembers the rebuild that a mirror has, or else the request with which it waits. The request may be nil.
func (l *slotLedger) record(m *v1alpha1.VolumeMirror, waitsFor *plan.SlotRequest) {
	if l.started == nil {
		l.started = map[string][]string{}
		l.waiting = map[string]plan.SlotRequest{}
	}
	l.forget(m.Name)
	if involved := view.RebuildingNodes(m); len(involved) > 0 {
		l.started[m.Name] = involved
		return
	}
	if waitsFor != nil {
		l.waiting[m.Name] = *waitsFor
	}
}

func (l *slotLedger) forget(mirror string) {
	delete(l.started, mirror)
	delete(l.waiting, mirror)
}

// ahead returns the mirrors that have a rebuild on a node, and the mirrors that wait for it and go before the request.
func (l *slotLedger) ahead(node string, request plan.SlotRequest) sets.Set[string] {
	mirrors := sets.New[string]()
	for name, involved := range l.started {
		if slices.Contains(involved, node) {
			mirrors.Insert(name)
		}
	}
	for name, other := range l.waiting {
		if other.Before(request) && slices.Contains(other.Nodes, node) {
			mirrors.Insert(name)
		}
	}
	return mirrors
}

// hasSlot reports whether each node of the request has fewer rebuilds than it may have, not counting the rebuild of
// the mirror that asks.
func (r *Reconciler) hasSlot(ctx context.Context, mirror string, request plan.SlotRequest) bool {
	for _, node := range request.Nodes {
		users, err := r.slotUsers(ctx, node, request)
		if err != nil {
			log.FromContext(ctx).Error(err, "the rebuilds of a node are not known", "node", node)
			return false
		}
		users.Delete(mirror)
		if users.Len() >= r.MaxRebuilds {
			return false
		}
	}
	return true
}

// slotUsers returns the mirrors that take a slot of a node. Rebuilds that go before the request count while they wait.
// A rebuild whose holder is unreachable probably makes no progress, and counts only for the holder's node.
func (r *Reconciler) slotUsers(ctx context.Context, node string, request plan.SlotRequest) (sets.Set[string], error) {
	var list v1alpha1.VolumeMirrorList
	if err := r.Client.List(ctx, &list, client.MatchingFields{byRebuildingNode: node}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	users := r.slots.ahead(node, request)
	for i := range list.Items {
		m := &list.Items[i]
		if r.holderNodes().lost(ctx, m) && m.Status.Holder.NodeID != node {
			users.Delete(m.Name)
		} else {
			users.Insert(m.Name)
		}
	}
	return users, nil
}
