package ledger

import (
	"reflect"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// node is a storage node that has an object or an account.
type node struct {
	scheduler.Node
	// object is nil while there is none.
	object   *v1alpha1.RDMAStorageNode
	accounts []*account
}

// node returns the record of a node, which it creates if necessary.
func (l *Ledger) node(name string) *node {
	n := l.nodes[name]
	if n == nil {
		n = &node{Node: scheduler.Node{Name: name}}
		n.AliveUntil, _ = l.options.Heartbeats.Deadline(name)
		n.Update(l.facts(n), nil)
		l.nodes[name], l.snapshot = n, append(l.snapshot, &n.Node)
	}
	return n
}

// owner is the node's StorageNode, or nil.
func (l *Ledger) owner(n *node) *v1alpha1.StorageNode {
	if a := l.accounts[Account{v1alpha1.KindVolume, n.Name}]; a != nil {
		return a.book.(poolBook).owner
	}
	return nil
}

func (l *Ledger) facts(n *node) scheduler.NodeFacts {
	owner := l.owner(n)
	f := scheduler.NodeFacts{Domains: eligibility.DomainsOf(owner, l.options.DefaultDomain), DriveRefusal: eligibility.Node(n.object, owner)}
	if owner != nil {
		f.PoolRefusal = eligibility.PoolNode(n.object, owner)
	}
	if o := n.object; o != nil {
		f.Transports, f.Backends, f.VolumeManagers = eligibility.Transports(o, owner), eligibility.Backends(o), o.Spec.VolumeManagers
		f.Labels, f.Unschedulable = o.Spec.NodeLabels, o.Spec.Unschedulable
	}
	return f
}

func (n *node) candidates() (all []*scheduler.Candidate) {
	for _, a := range n.accounts {
		all = append(all, a.candidates...)
	}
	return all
}

func (n *node) usable(c *scheduler.Candidate) bool {
	return c.Refusal == "" && n.Refusal(c.Kind()) == ""
}

// publish hands the node's candidates to the scheduler, or drops a node of which nothing is left.
func (l *Ledger) publish(n *node) {
	l.change.Reasons = true
	if n.object != nil || len(n.accounts) > 0 {
		n.Update(n.NodeFacts, n.candidates())
	} else if l.nodes[n.Name] == n {
		delete(l.nodes, n.Name)
		l.snapshot = slices.DeleteFunc(l.snapshot, func(other *scheduler.Node) bool { return other == &n.Node })
	}
}

// refreshNode derives a node's facts and all its candidates again.
func (l *Ledger) refreshNode(n *node) {
	before := n.NodeFacts
	n.Update(l.facts(n), nil)
	if owner := l.owner(n); owner != nil && owner.Status.LastObservedTime != nil {
		n.Sampled = owner.Status.LastObservedTime.Time
	}
	for _, a := range n.accounts {
		l.refresh(a)
	}
	l.change.Room = l.change.Room || !reflect.DeepEqual(before, n.NodeFacts) && slices.ContainsFunc(n.candidates(), n.usable)
	l.publish(n)
}

func (l *Ledger) nodeSeen(o *v1alpha1.RDMAStorageNode) { l.setNode(o.Name, o) }

func (l *Ledger) nodeGone(o *v1alpha1.RDMAStorageNode) { l.setNode(o.Name, nil) }

func (l *Ledger) setNode(name string, o *v1alpha1.RDMAStorageNode) {
	l.apply(func() {
		n := l.node(name)
		unchanged := o != nil && n.object != nil && reflect.DeepEqual(o.Spec, n.object.Spec)
		n.object, l.change.Nodes = o, append(l.change.Nodes, name)
		// Most events are the write of its free capacity.
		if !unchanged || !reflect.DeepEqual(l.facts(n), n.NodeFacts) {
			l.refreshNode(n)
		}
	})
}

// leaseSeen records a heartbeat. Only the end of a silence is a change.
func (l *Ledger) leaseSeen(lease *coordinationv1.Lease) {
	name, isAgent := strings.CutPrefix(lease.Name, v1alpha1.LeaseNamePrefix)
	if !isAgent {
		return
	}
	l.apply(func() {
		deadline := l.options.Heartbeats.Observe(name, lease)
		if n := l.nodes[name]; n != nil {
			l.change.Room = !l.options.Clock().Before(n.AliveUntil) && slices.ContainsFunc(n.candidates(), n.usable)
			n.AliveUntil = deadline
		}
	})
}

// NodeSpace is the free capacity in bytes of a node's claimed drives.
func (l *Ledger) NodeSpace(name string) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := l.nodes[name]; n != nil {
		return driveSpace(n.candidates())
	}
	return 0
}
