package restore

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Attachments deletes the attachments that come from a backup or an older snapshot of etcd. They admit nobody, and
// would keep it from being attached or deleted. distort-agent fences their hosts, as for any deletion.
type Attachments struct {
	// Client reads from the cache, and Live from the API server.
	Client client.Client
	Live   client.Reader
}

const byVolume = "spec.volumeRef.uid"

// SetupWithManager registers the reconciler.
func (r *Attachments) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	err := mgr.GetFieldIndexer().IndexField(ctx, &v1alpha1.NVMeVolumeAttachment{}, byVolume, func(o client.Object) []string {
		return []string{string(o.(*v1alpha1.NVMeVolumeAttachment).Spec.VolumeRef.UID)}
	})
	if err != nil {
		return fmt.Errorf("index attachments by their volume: %w", err)
	}
	restored := builder.WithPredicates(predicate.NewPredicateFuncs(func(o client.Object) bool { return v1alpha1.Restored(o) }))
	return ctrl.NewControllerManagedBy(mgr).Named("restored-attachments").For(&v1alpha1.NVMeVolumeAttachment{}).
		Watches(&v1alpha1.NVMePartition{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), restored).
		Watches(&v1alpha1.Volume{}, handler.EnqueueRequestsFromMapFunc(r.ofVolume), restored).
		Complete(r)
}

func (r *Attachments) ofVolume(ctx context.Context, o client.Object) (requests []ctrl.Request) {
	var all v1alpha1.NVMeVolumeAttachmentList
	if err := r.Client.List(ctx, &all, client.MatchingFields{byVolume: string(v1alpha1.OriginalUID(o))}, client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "the attachments of a restored volume are not checked", "volume", o.GetName())
	}
	for i := range all.Items {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&all.Items[i])})
	}
	return requests
}

// Reconcile implements reconcile.Reconciler.
func (r *Attachments) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	a := &v1alpha1.NVMeVolumeAttachment{}
	if err := r.Client.Get(ctx, req.NamespacedName, a, client.UnsafeDisableDeepCopy); err != nil || a.DeletionTimestamp != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if _, leg := v1alpha1.ReplicaOf(a); a.Ended() && !leg {
		return ctrl.Result{}, write.IgnoreLost(write.Destroy(ctx, r.Client, a))
	}
	// A cache that is behind must not cost a pod its volume.
	ref := a.Spec.VolumeRef
	for _, reader := range []client.Reader{r.Client, r.Live} {
		s := v1alpha1.NewSlice(ref.Kind)
		if s == nil {
			return ctrl.Result{}, nil
		}
		if err := reader.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, s); err != nil || s.GetReference() != ref || !v1alpha1.Predates(a, s) {
			return ctrl.Result{}, client.IgnoreNotFound(err)
		}
	}
	log.FromContext(ctx).Info("deleting a restored attachment", "volume", ref.Name, "node", a.Spec.NodeID)
	return ctrl.Result{}, write.IgnoreLost(write.Delete(ctx, r.Client, a))
}
