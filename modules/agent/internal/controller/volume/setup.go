package volume

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// workers is how many volumes of each kind are reconciled at once. Changes of one drive or pool
// that wait for its lock are made together.
const workers = 32

// SetupWithManager registers a controller for each kind, so that a pool that hangs delays no drive.
// check reports the exports that have drifted.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, check *export.Check) error {
	partitions := r.controller(mgr, "partition", v1alpha1.KindNVMePartition, check).
		Watches(&v1alpha1.NVMeDevice{}, handler.EnqueueRequestsFromMapFunc(r.ofDevice), builder.WithPredicates(deviceChanged())).
		// A deleted partition may leave the space that an expansion needs.
		Watches(&v1alpha1.NVMePartition{}, handler.EnqueueRequestsFromMapFunc(r.waitingForSpace), builder.WithPredicates(onlyDeletes())).
		// A source accounts for its snapshots, and its deletion waits for them.
		Watches(&v1alpha1.Snapshot{}, referring(v1alpha1.KindNVMePartition, func(s *v1alpha1.Snapshot) *v1alpha1.VolumeReference { return &s.Spec.Source }),
			builder.WithPredicates(objects.CreatedOrDeleted()))
	volumes := r.controller(mgr, "poolvolume", v1alpha1.KindVolume, check).
		Watches(&v1alpha1.StorageNode{}, handler.EnqueueRequestsFromMapFunc(r.waitingForPool), builder.WithPredicates(poolsChanged())).
		Watches(&v1alpha1.Snapshot{}, handler.EnqueueRequestsFromMapFunc(r.waitingForSnapshot), builder.WithPredicates(objects.CreatedOrDeleted()))
	return errors.Join(partitions.Complete(r), volumes.Complete(r))
}

// controller has the watches that both kinds need.
func (r *Reconciler) controller(mgr ctrl.Manager, name string, kind v1alpha1.VolumeKind, check *export.Check) *builder.Builder {
	return ctrl.NewControllerManagedBy(mgr).
		Named(name).
		// Status patches trigger nothing; a deletion raises the generation.
		For(v1alpha1.NewSlice(kind), builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, reconcileutil.DeletionChanged(), annotationsChanged()))).
		// A deletion waits for attachments. The host of one that lost its finalizer is removed from the target.
		Watches(&v1alpha1.NVMeVolumeAttachment{}, referring(kind, func(a *v1alpha1.NVMeVolumeAttachment) *v1alpha1.VolumeReference { return &a.Spec.VolumeRef }),
			builder.WithPredicates(onlyDeletes())).
		// The deletion of a source waits for its copies.
		Watches(v1alpha1.NewSlice(kind), referring(kind, func(v v1alpha1.Slice) *v1alpha1.VolumeReference { return v.GetSource().Volume }),
			builder.WithPredicates(objects.CreatedOrDeleted())).
		WatchesRawSource(source.Channel(check.Broken(kind), &handler.EnqueueRequestForObject{})).
		WithOptions(reconcileutil.Options(workers))
}

// referring enqueues the volume that an object refers to, if it is of this kind.
func referring[T client.Object](kind v1alpha1.VolumeKind, reference func(T) *v1alpha1.VolumeReference) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []reconcile.Request {
		if ref := reference(o.(T)); ref != nil && ref.Kind == kind {
			return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}}}
		}
		return nil
	})
}

// ofDevice enqueues all partitions of a drive, and has the drive read again.
func (r *Reconciler) ofDevice(ctx context.Context, o client.Object) []reconcile.Request {
	serial := o.(*v1alpha1.NVMeDevice).Spec.SerialNumber
	for _, d := range drive.DriversIn(r.Drivers) {
		d.Invalidate(serial)
	}
	return r.partitions(ctx, serial, func(*v1alpha1.NVMePartition) bool { return true })
}

func (r *Reconciler) waitingForSpace(ctx context.Context, o client.Object) []reconcile.Request {
	return r.partitions(ctx, model.StorageOf(o.(v1alpha1.Slice)).Serial, func(p *v1alpha1.NVMePartition) bool {
		return p.Spec.Size > p.Status.AllocatedCapacity && meta.IsStatusConditionFalse(p.Status.Conditions, v1alpha1.ConditionResized)
	})
}

// waitingForPool enqueues the Volumes that wait for their pool, or for a sample that contains them.
func (r *Reconciler) waitingForPool(ctx context.Context, _ client.Object) []reconcile.Request {
	return r.volumes(ctx, func(v *v1alpha1.Volume) bool {
		return v.Status.AccountedGeneration == 0 || v1alpha1.Deleting(v) || !meta.IsStatusConditionTrue(v.Status.Conditions, v1alpha1.ConditionExported)
	})
}

// waitingForSnapshot enqueues the Volumes that are restored from a snapshot, and all that are being
// deleted: ZFS may have moved the snapshot to any of them.
func (r *Reconciler) waitingForSnapshot(ctx context.Context, o client.Object) []reconcile.Request {
	return r.volumes(ctx, func(v *v1alpha1.Volume) bool {
		return v1alpha1.Deleting(v) || v.Spec.SourceSnapshot != nil && v.Spec.SourceSnapshot.UID == v1alpha1.OriginalUID(o) && !v.IsCarved()
	})
}

func (r *Reconciler) partitions(ctx context.Context, serial string, chosen func(*v1alpha1.NVMePartition) bool) []reconcile.Request {
	all, err := objects.OnDrive(ctx, r.Client, serial)
	if err != nil {
		return nil
	}
	return reconcileutil.Requests(all, chosen)
}

func (r *Reconciler) volumes(ctx context.Context, chosen func(*v1alpha1.Volume) bool) []reconcile.Request {
	var all v1alpha1.VolumeList
	if err := r.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil
	}
	return reconcileutil.Requests(all.Items, chosen)
}
