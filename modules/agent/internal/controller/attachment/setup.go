package attachment

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// How many attachments are worked on at once. Fences have a queue of their own, so that they
// wait for no admission, and many workers, because each one on a drive that hangs keeps
// its worker until it times out.
const (
	admitConcurrency = 16
	fenceConcurrency = 256
	holesConcurrency = 4
)

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	deleting := func(o client.Object) bool { return v1alpha1.Deleting(o) }
	live := func(o client.Object) bool { return !deleting(o) }
	err := ctrl.NewControllerManagedBy(mgr).
		Named("fence").
		For(&v1alpha1.NVMeVolumeAttachment{}, builder.WithPredicates(predicate.NewPredicateFuncs(deleting), attachmentChanged())).
		WithOptions(reconcileutil.Options(fenceConcurrency)).
		Complete(r.only(deleting))
	if err != nil {
		return err
	}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("holes").
		For(&v1alpha1.NVMeVolumeAttachment{}, builder.WithPredicates(r.requestChanged())).
		WithOptions(reconcileutil.Options(holesConcurrency)).
		Complete(reconcile.Func(r.ReconcileHoles))
	if err != nil {
		return err
	}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("checkpoint").
		For(&v1alpha1.NVMeVolumeAttachment{}, builder.WithPredicates(predicate.NewPredicateFuncs(wantsCheckpoint))).
		WithOptions(reconcileutil.Options(admitConcurrency)).
		Complete(reconcile.Func(r.ReconcileCheckpoint))
	if err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(mgr).
		Named("access").
		For(&v1alpha1.NVMeVolumeAttachment{}, builder.WithPredicates(attachmentChanged())).
		Watches(&v1alpha1.NVMePartition{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), builder.WithPredicates(exportChanged())).
		Watches(&v1alpha1.Volume{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), builder.WithPredicates(exportChanged())).
		WatchesRawSource(source.Channel(r.Exporter.Lost(), &handler.EnqueueRequestForObject{})).
		WithOptions(reconcileutil.Options(admitConcurrency)).
		Complete(r.only(live))
}

func (r *Reconciler) only(chosen func(client.Object) bool) reconcile.Func {
	return func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) { return r.reconcile(ctx, req, chosen) }
}

// attachmentChanged leaves out our own status patches. A deletion raises the
// generation. When distort-manager has marked an attachment as waiting for a silent
// agent, the agent corrects that.
func attachmentChanged() predicate.Predicate {
	return predicate.Or(
		predicate.GenerationChangedPredicate{},
		reconcileutil.DeletionChanged(),
		predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
			before, after := e.ObjectOld.(*v1alpha1.NVMeVolumeAttachment), e.ObjectNew.(*v1alpha1.NVMeVolumeAttachment)
			return !equality.Semantic.DeepEqual(before.Finalizers, after.Finalizers) ||
				!equality.Semantic.DeepEqual(before.Status.Filesystem, after.Status.Filesystem) ||
				before.HostPublicKey() != after.HostPublicKey() ||
				before.Status.AcceptedLoss != after.Status.AcceptedLoss && after.Status.AcceptedLoss != "" ||
				calledSilent(after) && !calledSilent(before)
		}},
	)
}

func calledSilent(a *v1alpha1.NVMeVolumeAttachment) bool {
	c := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	return c != nil && c.Reason == v1alpha1.ReasonStorageNodeSilent
}

// exportChanged lets through what an attachment waits for.
func exportChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(v1alpha1.Slice), e.ObjectNew.(v1alpha1.Slice)
		return meta.IsStatusConditionTrue(before.GetConditions(), v1alpha1.ConditionExported) !=
			meta.IsStatusConditionTrue(after.GetConditions(), v1alpha1.ConditionExported) ||
			!slices.Equal(before.GetPortals(), after.GetPortals()) ||
			v1alpha1.Deleting(before) != v1alpha1.Deleting(after)
	}}
}

func (r *Reconciler) ofVolume(ctx context.Context, o client.Object) []reconcile.Request {
	attachments, err := objects.Attachments(ctx, r.Client, v1alpha1.OriginalUID(o))
	if err != nil {
		return nil
	}
	return reconcileutil.Requests(attachments, nil)
}
