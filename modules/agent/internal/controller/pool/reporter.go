package pool

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/endpoint"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// sampleTimeout bounds the sampling of all pools.
	sampleTimeout = time.Minute
	// statusPeriod is how often the status is written at least.
	statusPeriod = 5 * time.Minute
)

// Config is what a Reporter needs. All fields but Recorder, Delay and Now are required.
type Config struct {
	// Client reads from a cache that holds this node's objects, and writes.
	Client   client.Client
	Recorder events.EventRecorder
	NodeName string
	ZFS      *zfs.Manager
	// Portals are where targets of this node listen.
	Portals export.Portals
	// Endpoints has chosen them.
	Endpoints *endpoint.Selector
	// Delay is the time to the next audit; nil means half a minute to a minute.
	Delay func() time.Duration
	// Now is the clock; nil means time.Now.
	Now func() time.Time
}

// Reporter writes the status of this node's StorageNode. It is a reconciler with a
// single request: this node.
//
// Each sample of a pool has a generation, which is assigned before the sample begins.
// What was created before a sample began is part of it; so a volume that exists is
// contained in the sample with the generation that Next answers, and in each later
// one. Generations only grow, over the lives of agents too: the
// status is written under its resourceVersion, and Next answers only when this
// life has written it once, so nothing of an earlier life can follow.
type Reporter struct {
	Config

	// running is held while the pools are sampled.
	running sync.Mutex
	// snapshotsOwned is when each snapshot of a pool was last seen to have an object. It is under running.
	snapshotsOwned map[string]time.Time
	// snapshotLost is set when a Snapshot has gone without a confirmed deletion.
	snapshotLost atomic.Bool
	// nextAudit is when the pools are compared with the objects again. It is under running.
	nextAudit time.Time

	mu sync.Mutex
	// begun is the generation of the last sample that began, by the pool's GUID.
	begun map[v1alpha1.PoolGUID]int64
	// live is the UID of the StorageNode that this life has written.
	live   string
	writer reconcileutil.Writer[*v1alpha1.StorageNode]
}

// NewReporter returns a Reporter.
func NewReporter(c Config) (*Reporter, error) {
	if c.Client == nil || c.NodeName == "" || c.ZFS == nil || c.Portals == nil || c.Endpoints == nil {
		return nil, errors.New("pool reporter: client, node name, ZFS, portals and endpoints must all be set")
	}
	if c.Delay == nil {
		c.Delay = reconcileutil.Jittered(time.Minute)
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	return &Reporter{Config: c, snapshotsOwned: map[string]time.Time{}, begun: map[v1alpha1.PoolGUID]int64{}}, nil
}

// Next is the generation of the first sample of the pool that is sure to contain
// what exists now; false when this agent has not published a sample yet.
func (r *Reporter) Next(guid v1alpha1.PoolGUID) (int64, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.begun[guid] + 1, r.live != "" && r.begun[guid] > 0
}

// Reconcile implements reconcile.Reconciler.
func (r *Reporter) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	if req.Name != r.NodeName {
		return reconcile.Result{}, nil
	}
	r.running.Lock()
	defer r.running.Unlock()
	switch err := r.publish(ctx); {
	case apierrors.IsConflict(err):
		// The cache does not show yet what was written; it will.
		return reconcile.Result{RequeueAfter: time.Second}, nil
	case err != nil:
		return reconcile.Result{}, err
	}
	if left := r.nextAudit.Sub(r.Now()); left > 0 {
		return reconcile.Result{RequeueAfter: left}, nil
	}
	return reconcile.Result{RequeueAfter: r.Delay()}, nil
}

// Publish samples and audits the pools, and writes the status if it has changed.
// Without an error, what is published contains everything that existed when
// Publish was called.
func (r *Reporter) Publish(ctx context.Context) error {
	r.running.Lock()
	defer r.running.Unlock()
	r.nextAudit = time.Time{}
	return r.publish(ctx)
}

// auditDue reports whether the next sample comes with an audit. An audit reads every volume, so
// while all is well the samples that follow creations and deletions go without.
func (r *Reporter) auditDue(n *v1alpha1.StorageNode) bool {
	return !r.Now().Before(r.nextAudit) || r.first(n) || n.Status.ObservedGeneration != n.Generation ||
		!meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionReady) ||
		!meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionAudited)
}

func (r *Reporter) publish(ctx context.Context) error {
	have := &v1alpha1.StorageNode{}
	switch err := r.Client.Get(ctx, client.ObjectKey{Name: r.NodeName}, have); {
	case apierrors.IsNotFound(err):
		r.writer.Forget(client.ObjectKey{Name: r.NodeName})
		return nil
	case err != nil:
		return fmt.Errorf("read StorageNode %s: %w", r.NodeName, err)
	}
	have = r.writer.Latest(have)
	sampleCtx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	seen, err := r.observe(sampleCtx, have, r.auditDue(have))
	if err != nil {
		return err
	}
	if seen.audited {
		r.nextAudit = r.Now().Add(r.Delay())
	}
	want := have.DeepCopy()
	want.Status = r.status(have, seen)
	now := metav1.NewTime(r.Now()).Rfc3339Copy()
	last := have.Status.LastObservedTime
	due := last == nil || now.Sub(last.Time) >= statusPeriod || r.first(have)
	if !due && !seen.awaited && equality.Semantic.DeepEqual(contentOf(have.Status), contentOf(want.Status)) {
		return nil
	}
	want.Status.LastObservedTime = &now
	if err = r.write(ctx, have, want); err != nil && seen.audited {
		r.nextAudit = time.Time{} // what the audit found is not published
	}
	return err
}

// first reports whether this life has not yet written the object.
func (r *Reporter) first(n *v1alpha1.StorageNode) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.live != string(n.UID)
}

// write patches the status under the version that the sample began with. Who asks
// for Next while the answer is on its way waits for it.
func (r *Reporter) write(ctx context.Context, have, want *v1alpha1.StorageNode) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	patch := client.MergeFromWithOptions(have, client.MergeFromWithOptimisticLock{})
	if err := r.Client.Status().Patch(ctx, want, patch); err != nil {
		return fmt.Errorf("update status of StorageNode %s: %w", r.NodeName, err)
	}
	r.live = string(have.UID)
	r.writer.Note(have, want)
	reconcileutil.ReportThinPool(r.Recorder, want, "Node "+r.NodeName, have.Status.Conditions, want.Status.Conditions)
	return nil
}

// contentOf is the status without what every sample changes.
func contentOf(st v1alpha1.StorageNodeStatus) v1alpha1.StorageNodeStatus {
	out := *st.DeepCopy()
	out.LastObservedTime = nil
	for i := range out.Pools {
		out.Pools[i].SampleGeneration, out.Pools[i].CapacityObservedAt = 0, nil
	}
	return out
}

var _ reconcile.Reconciler = (*Reporter)(nil)
