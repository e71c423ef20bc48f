package mirror

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SetupWithManager registers the reconciler, and the controller that warns of snapshots on evacuated drives and pools.
// The reconciler has one worker, which counts the rebuilds.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	if err := addIndexes(ctx, mgr.GetFieldIndexer()); err != nil {
		return err
	}
	w := watches{cache: r.Client}
	mirrors := ctrl.NewControllerManagedBy(mgr).Named("mirror").For(&v1alpha1.VolumeMirror{})
	warnings := ctrl.NewControllerManagedBy(mgr).Named("evacuated-snapshots")

	storage := []client.Object{
		&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.VolumeMirror{}, &v1alpha1.Snapshot{}, &v1alpha1.NVMeVolumeAttachment{},
	}
	for _, kind := range storage {
		mirrors = mirrors.Watches(kind, handler.EnqueueRequestsFromMapFunc(w.concerned))
	}
	for _, kind := range []client.Object{&v1alpha1.StorageNode{}, &v1alpha1.NVMeDeviceClaim{}, &v1alpha1.NVMeDevice{}} {
		mirrors = mirrors.Watches(kind, handler.EnqueueRequestsFromMapFunc(w.evacuees), updatesIf(evacuationChanged))
		warnings = warnings.Watches(kind, handler.EnqueueRequestsFromMapFunc(requestForPlace), updatesIf(evacuationChanged))
	}
	onNode := handler.EnqueueRequestsFromMapFunc(w.onNode)
	mirrors = mirrors.
		Watches(&v1alpha1.StorageNode{}, onNode, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&corev1.PersistentVolume{}, handler.EnqueueRequestsFromMapFunc(namedBy), updatesIf(never)).
		Watches(&v1alpha1.RDMAStorageNode{}, onNode, updatesIf(silenceChanged))

	if err := warnings.Complete(reconcile.Func(r.snapshotWarner().warnEvacuated)); err != nil {
		return err
	}
	return mirrors.Complete(r)
}

// updatesIf lets all creations and deletions through, and the updates for which matters reports true.
func updatesIf(matters func(event.UpdateEvent) bool) builder.Predicates {
	return builder.WithPredicates(predicate.Funcs{UpdateFunc: matters})
}

func never(event.UpdateEvent) bool {
	return false
}

// silenceChanged reports whether a storage node has fallen silent or has returned.
func silenceChanged(e event.UpdateEvent) bool {
	return heartbeatExpired(e.ObjectOld.(*v1alpha1.RDMAStorageNode)) != heartbeatExpired(e.ObjectNew.(*v1alpha1.RDMAStorageNode))
}

// evacuationChanged reports whether an update may begin or end an evacuation. It leaves out changes of capacity.
func evacuationChanged(e event.UpdateEvent) bool {
	if _, isClaim := e.ObjectNew.(*v1alpha1.NVMeDeviceClaim); isClaim {
		return true
	}
	before, _ := evacuatedPlace(e.ObjectOld)
	after, _ := evacuatedPlace(e.ObjectNew)
	return before != after
}
