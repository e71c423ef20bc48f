package app_test

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/capacity"
	claims "github.com/distort-io/distort/modules/manager/internal/controller/claim"
)

// maxRetryDelay separates the two kinds of delayed request. Up to it they are work that
// is coalesced or retried, and are waited for. Beyond it they are deadlines, such as the
// expiry of a Lease, which an idle manager has too.
const maxRetryDelay = 2 * capacity.Coalesce

// observed is a manager whose event handlers and work queues report to activity, which
// guards both lists.
type observed struct {
	manager.Manager
	handlers []*observedHandler
	queues   []interface{ drained() error }
}

// Add gives a controller an observed queue. controller-runtime has that option for each
// controller and not for a manager, and the controllers' type is internal to it.
func (m *observed) Add(controller manager.Runnable) error {
	// The cache of node plugins has no queue. waitIdle does not see the events that are on their way through it.
	if _, isCache := controller.(cache.Cache); isCache {
		return m.Manager.Add(controller)
	}
	field := reflect.Indirect(reflect.ValueOf(controller)).FieldByName("NewQueue")
	if !field.IsValid() || !observeQueue[reconcile.Request](m, field) && !observeQueue[claims.Request](m, field) &&
		!observeQueue[capacity.Request](m, field) && !observeQueue[v1alpha1.VolumeReference](m, field) && !observeQueue[handle.Handle](m, field) {
		return fmt.Errorf("waitIdle cannot observe the work of %T", controller)
	}
	return m.Manager.Add(controller)
}

// observeQueue wraps a controller's constructor of its queue, if that is for such requests.
func observeQueue[T comparable](m *observed, field reflect.Value) bool {
	newQueue, ok := field.Addr().Interface().(*func(string, workqueue.TypedRateLimiter[T]) workqueue.TypedRateLimitingInterface[T])
	if !ok {
		return false
	}
	q, original := &observedQueue[T]{waiting: map[T]bool{}}, *newQueue
	step(func() { m.queues = append(m.queues, q) })
	*newQueue = func(name string, limiter workqueue.TypedRateLimiter[T]) workqueue.TypedRateLimitingInterface[T] {
		step(func() { q.name, q.PriorityQueue = name, original(name, limiter).(priorityqueue.PriorityQueue[T]) })
		return q
	}
	return true
}

// observedQueue knows the requests that wait, delayed ones included, and those that run.
type observedQueue[T comparable] struct {
	priorityqueue.PriorityQueue[T]
	name string
	// started is true once a worker asks for requests, which is after all sources have synced.
	started bool
	waiting map[T]bool
	running int
}

func (q *observedQueue[T]) drained() error {
	if !q.started || len(q.waiting) > 0 || q.running > 0 || q.Len() > 0 {
		return fmt.Errorf("controller %q: started %t, %d requests run, %v wait", q.name, q.started, q.running, q.waiting)
	}
	return nil
}

func (q *observedQueue[T]) Add(request T) { q.AddWithOpts(priorityqueue.AddOpts{}, request) }

func (q *observedQueue[T]) AddAfter(request T, delay time.Duration) {
	q.AddWithOpts(priorityqueue.AddOpts{After: delay}, request)
}

func (q *observedQueue[T]) AddRateLimited(request T) {
	q.AddWithOpts(priorityqueue.AddOpts{RateLimited: true}, request)
}

func (q *observedQueue[T]) AddWithOpts(o priorityqueue.AddOpts, requests ...T) {
	step(func() {
		for _, request := range requests {
			if o.After <= maxRetryDelay {
				q.waiting[request] = true
			}
		}
		q.PriorityQueue.AddWithOpts(o, requests...)
	})
}

func (q *observedQueue[T]) GetWithPriority() (request T, priority int, shutdown bool) {
	step(func() { q.started = true })
	if request, priority, shutdown = q.PriorityQueue.GetWithPriority(); !shutdown {
		step(func() { delete(q.waiting, request); q.running++ })
	}
	return request, priority, shutdown
}

func (q *observedQueue[T]) Done(request T) {
	q.PriorityQueue.Done(request)
	step(func() { q.running-- })
}

func TestQueueIsDrainedOnlyWithoutDelayedAndRunningRequests(t *testing.T) {
	q := &observedQueue[string]{PriorityQueue: priorityqueue.New[string](""), started: true, waiting: map[string]bool{}}
	defer q.ShutDown()
	want := func(drained bool, when string) {
		t.Helper()
		if err := q.drained(); (err == nil) != drained {
			t.Errorf("%s: drained() = %v", when, err)
		}
	}
	q.AddAfter("deadline", time.Hour)
	want(true, "with a deadline")
	q.AddAfter("retry", maxRetryDelay)
	want(false, "with a delayed request")
	request, _, _ := q.GetWithPriority()
	want(false, "during the reconcile")
	q.Done(request)
	want(true, "after it")
}
