package ledger

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// Options are what a Ledger needs; all are required.
type Options struct {
	// Clock is time.Now outside tests.
	Clock func() time.Time
	// Heartbeats of the storage nodes.
	Heartbeats *heartbeat.Tracker
	// DefaultDomain is the network domain of a node that no StorageNode describes.
	DefaultDomain v1alpha1.DomainName
}

// Ledger is the inventory with what volumes hold of it, in memory and kept by watch events. It is
// safe for concurrent use.
type Ledger struct {
	options Options

	mu       sync.Mutex
	accounts map[Account]*account
	media    map[model.Location]*medium
	claims   map[types.UID]*claim
	nodes    map[string]*node
	// snapshot has the scheduler's view of each node, in any order.
	snapshot []*scheduler.Node

	volumes map[types.UID]*volume
	waiting map[types.UID]*volume
	groups  map[group]map[types.UID]*volume
	// restored has the UIDs of restored volumes, by their original ones.
	restored map[types.UID]types.UID

	// change collects the effects of the event that is being applied.
	change        Change
	subscribers   []*func(Change)
	registrations []toolscache.ResourceEventHandlerRegistration
}

// New returns an empty Ledger.
func New(o Options) *Ledger {
	return &Ledger{
		options: o, accounts: map[Account]*account{}, media: map[model.Location]*medium{}, claims: map[types.UID]*claim{}, nodes: map[string]*node{},
		volumes: map[types.UID]*volume{}, waiting: map[types.UID]*volume{}, groups: map[group]map[types.UID]*volume{}, restored: map[types.UID]types.UID{},
	}
}

// Change is the work that an event has caused.
type Change struct {
	// Room is true if a volume that was refused may fit now.
	Room bool
	// Reasons is true if it may be refused for another reason.
	Reasons bool
	// Decide are the volumes to reconcile now: their reservation is written, or their decision was dropped.
	Decide []v1alpha1.VolumeReference
	// Reserve are the accounts with decisions that wait to be reserved.
	Reserve []Account
	// Accounts are those whose status may be out of date.
	Accounts []Account
	// Nodes are the RDMAStorageNodes whose free capacity may be out of date.
	Nodes []string
	// Released are the serial numbers of drives that lost a partition.
	Released []string
}

// Subscribe calls f, which must not block, after each change until cancel is called.
func (l *Ledger) Subscribe(f func(Change)) (cancel func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.subscribers = append(slices.Clone(l.subscribers), &f)
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.subscribers = slices.DeleteFunc(slices.Clone(l.subscribers), func(other *func(Change)) bool { return other == &f })
	}
}

// apply makes a change under the lock, and notifies the subscribers without it.
func (l *Ledger) apply(alter func()) {
	l.mu.Lock()
	alter()
	change, subscribers := l.change, l.subscribers
	l.change = Change{}
	l.mu.Unlock()
	for _, f := range subscribers {
		(*f)(change)
	}
}

// everything is the change from an empty Ledger to this one.
func (l *Ledger) everything() Change {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Change{Accounts: slices.Collect(maps.Keys(l.accounts)), Nodes: slices.Collect(maps.Keys(l.nodes))}
}
