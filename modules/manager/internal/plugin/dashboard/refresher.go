package dashboard

import (
	"context"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/cache"
	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/view"
)

const (
	// shortestPause is the time between two refreshes of a small cluster.
	shortestPause = time.Second
	// pauseFactor makes the pause longer than a refresh has taken, so that a large cluster leaves the processor mostly idle.
	pauseFactor = 3
	// longestPause keeps the data recent on a machine that is overloaded.
	longestPause = 10 * time.Second
	// staleAfter is how long a refresh may be overdue before the page says that its data are stale.
	staleAfter = 10 * time.Second
)

// refresher keeps a snapshot up to date for as long as a browser asks for it.
type refresher struct {
	cache     *cache.Cache
	gatherer  gather.Gatherer
	sampler   *sampler
	cluster   string
	namespace string
	snapshots demand
	samples   demand

	mu       sync.Mutex
	snapshot *view.Snapshot
	// due is when the next snapshot is expected.
	due time.Time
	// err is why the last refresh has failed.
	err error
}

func newRefresher(objects *cache.Cache, o Options) *refresher {
	o.Gatherer.Reader = objects
	return &refresher{
		cache: objects, gatherer: o.Gatherer, sampler: newSampler(objects, o.Gatherer.Namespace, o.Plugins),
		cluster: o.Cluster, namespace: o.Namespace, snapshots: newDemand(), samples: newDemand(),
	}
}

// run samples and refreshes independently, so that a slow refresh does not spoil the rates.
func (r *refresher) run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { r.samples.serve(ctx, r.sample) })
	r.snapshots.serve(ctx, r.refresh)
	running.Wait()
	r.sampler.wait()
}

// sample returns the pause before the next call.
func (r *refresher) sample(ctx context.Context) time.Duration {
	if r.cache.Status().Current() {
		r.sampler.start(ctx)
	}
	return shortestPause
}

// refresh returns the pause before the next one. It keeps the old snapshot while the cache is out of date,
// because old Leases would make every storage node look dead.
func (r *refresher) refresh(ctx context.Context) time.Duration {
	if err := r.cache.Ping(ctx); err != nil {
		r.fail(err)
		return shortestPause
	}
	if cached := r.cache.Status(); !cached.Current() {
		r.fail(cached.Err)
		return shortestPause
	}
	began := time.Now()
	snapshot, err := view.Build(ctx, &r.gatherer, r.namespace, r.sampler.loads())
	if err != nil {
		r.fail(err)
		return shortestPause
	}
	took := time.Since(began)
	pause := min(max(pauseFactor*took, shortestPause), longestPause)
	r.publish(snapshot, time.Now().Add(pause+took))
	return pause
}

// fail takes nil while the cache is still loading.
func (r *refresher) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err = err
}

func (r *refresher) publish(snapshot *view.Snapshot, due time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.snapshot = snapshot
	r.due = due.Round(0) // The monotonic clock stands still while a laptop sleeps.
	r.err = nil
}

// latest returns the last snapshot, which is nil at first, and asks for the next one.
func (r *refresher) latest() (*view.Snapshot, status) {
	r.snapshots.ask()
	r.samples.ask()
	current := newStatus(r.cache.Status(), r.sampler.failures())
	current.Cluster = r.cluster
	current.Namespace = r.namespace
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		current.Error = r.err.Error()
	}
	if r.snapshot != nil {
		current.Time = &r.snapshot.Time
		current.Stale = r.err != nil || time.Since(r.due) > staleAfter
	}
	return r.snapshot, current
}
