package reconcileutil

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// RetryPolicy says when a failed reconcile runs again. Under every policy, so does a watched change.
type RetryPolicy int

const (
	// Backoff is for errors that may pass by themselves.
	Backoff RetryPolicy = iota
	// Resume is for work in progress, which continues after everything else in the queue.
	Resume
	// OnEvent waits for a change of an object.
	OnEvent
	// Poll waits for a change outside Kubernetes, which raises no event.
	Poll
	// Terminal needs an administrator.
	Terminal
)

// Result is what Reconcile returns after a failure, or after success if f is nil. poll gives the
// interval of Poll.
func Result(f *Failure, poll func() time.Duration) (reconcile.Result, error) {
	switch {
	case f == nil || f.Retry == OnEvent:
		return reconcile.Result{}, nil
	case f.Retry == Resume:
		return reconcile.Result{RequeueAfter: time.Millisecond, Priority: new(handler.LowPriority)}, nil
	case f.Retry == Poll:
		return reconcile.Result{RequeueAfter: poll()}, nil
	case f.Retry == Terminal:
		return reconcile.Result{}, reconcile.TerminalError(f)
	}
	return reconcile.Result{}, f
}

// RequeueOnConflict turns a conflict into a prompt retry: the other writer's change is on its way
// to the cache.
func RequeueOnConflict(result reconcile.Result, err error) (reconcile.Result, error) {
	if apierrors.IsConflict(err) {
		return reconcile.Result{RequeueAfter: 50 * time.Millisecond}, nil
	}
	return result, err
}

// Options are those of a controller with so many workers. Its back-off ends at 30 seconds: with the
// work queue's default, a detach could wait a quarter of an hour after its drive came back.
func Options(workers int) controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: workers,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](50*time.Millisecond, 30*time.Second),
	}
}

// Jittered returns intervals between half of the period and all of it, so that agents that start
// together do not act together.
func Jittered(period time.Duration) func() time.Duration {
	return func() time.Duration { return wait.Jitter(period/2, 1) }
}

// Requests returns a request for each item that chosen selects, or for all if chosen is nil.
func Requests[T any, P interface {
	*T
	client.Object
}](items []T, chosen func(P) bool) []reconcile.Request {
	var out []reconcile.Request
	for i := range items {
		if o := P(&items[i]); chosen == nil || chosen(o) {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)})
		}
	}
	return out
}
