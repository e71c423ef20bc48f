package report

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SetupWithManager registers the reporter. changed wakes it: whoever sends on it
// says that hardware or the agent's readiness may have changed; it may be nil.
func (r *Reporter) SetupWithManager(mgr ctrl.Manager, changed <-chan struct{}) error {
	wake := make(chan event.GenericEvent)
	if err := mgr.Add(&waker{node: r.NodeName, changed: changed, wake: wake}); err != nil {
		return err
	}
	toNode := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
		return []reconcile.Request{r.request()}
	})
	return ctrl.NewControllerManagedBy(mgr).
		Named("report").
		// The manager's Ready=False of an agent that came back has to go.
		Watches(&v1alpha1.RDMAStorageNode{}, toNode, builder.WithPredicates(nodeChanged())).
		Watches(&corev1.Node{}, toNode, builder.WithPredicates(predicate.Or(predicate.LabelChangedPredicate{}, cordonChanged()))).
		Watches(&v1alpha1.NVMeDevice{}, toNode, builder.WithPredicates(deviceChanged())).
		Watches(&v1alpha1.NVMePartition{}, handler.Funcs{DeleteFunc: r.partitionDeleted}).
		WatchesRawSource(source.Channel(wake, toNode)).
		Complete(r)
}

// partitionDeleted asks for a scan, because placement refuses what exceeds the largest free extent
// that was reported. A volume group has no such limit.
func (r *Reporter) partitionDeleted(_ context.Context, e event.DeleteEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	if !backend.Of(e.Object.(v1alpha1.Slice)).VolumeGroup {
		queue.AddAfter(r.request(), deletionPause)
	}
}

func cordonChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.(*corev1.Node).Spec.Unschedulable != e.ObjectNew.(*corev1.Node).Spec.Unschedulable
	}}
}

// nodeChanged leaves out the capacity, which changes with every placement.
func nodeChanged() predicate.Predicate {
	ready := func(o client.Object) *metav1.Condition {
		return meta.FindStatusCondition(o.(*v1alpha1.RDMAStorageNode).Status.Conditions, v1alpha1.ConditionReady)
	}
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.GetGeneration() != e.ObjectNew.GetGeneration() ||
			!equality.Semantic.DeepEqual(ready(e.ObjectOld), ready(e.ObjectNew))
	}}
}

// deviceChanged lets through a claim that comes or goes, what somebody else did to the object,
// and what a volume group's status depends on.
func deviceChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false }, // ours
		UpdateFunc: func(e event.UpdateEvent) bool {
			a, b := e.ObjectOld.(*v1alpha1.NVMeDevice), e.ObjectNew.(*v1alpha1.NVMeDevice)
			return !equality.Semantic.DeepEqual(a.Status.ClaimRef, b.Status.ClaimRef) || a.Generation != b.Generation ||
				a.Annotations[v1alpha1.WipeResultAnnotation] != b.Annotations[v1alpha1.WipeResultAnnotation] ||
				b.Status.VolumeGroup != nil && (a.Status.ActiveBackend != b.Status.ActiveBackend || a.Status.OvercommitRatio != b.Status.OvercommitRatio)
		},
	}
}

// waker asks for the first scan, and for one more with each change.
type waker struct {
	node    string
	changed <-chan struct{}
	wake    chan<- event.GenericEvent
}

// Start implements manager.Runnable.
func (w *waker) Start(ctx context.Context) error {
	now := event.GenericEvent{Object: &v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: w.node}}}
	for {
		select {
		case w.wake <- now:
		case <-ctx.Done():
			return nil
		}
		select {
		case _, open := <-w.changed:
			if !open {
				w.changed = nil
			}
		case <-ctx.Done():
			return nil
		}
	}
}
