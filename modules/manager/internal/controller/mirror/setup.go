package mirror

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// Indexes of the cache.
const (
	// byMirror finds replicas by the handle of their mirror.
	byMirror = "mirror"
	// byAwaitedSource finds the snapshots and clones that are not taken yet, by the UID of their source.
	byAwaitedSource = "awaitedSource"
	// byRelative finds mirrors by the storage nodes and the UIDs of their replicas, and by their awaitedMirror.
	byRelative = "relative"
	// byRebuildingNode finds mirrors by their rebuildingNodes.
	byRebuildingNode = "rebuildingNode"
)

func mirrorOf(o client.Object) []string {
	if h, ok := v1alpha1.ReplicaOf(o); ok {
		return []string{h.String()}
	}
	return nil
}

func awaitedSource(o client.Object) []string {
	if v1alpha1.Deleting(o) {
		return nil
	}
	switch o := o.(type) {
	case *v1alpha1.Snapshot:
		// A restored one is only looked for, and may have expired since its backup.
		if o.Status.BackendGUID == "" && !v1alpha1.Restored(o) {
			return []string{string(o.Spec.Source.UID)}
		}
	case v1alpha1.Slice:
		if source := o.GetSource().Volume; source != nil && !v1alpha1.MayHoldData(o) && !copiedByMirror(o) {
			return []string{string(source.UID)}
		}
	}
	return nil
}

func copiedByMirror(v v1alpha1.Slice) bool {
	m := model.Of(v).Mirror
	return m != nil && m.Spec.Seed != nil && m.Spec.Seed.Volume != ""
}

func relatives(o client.Object) (all []string) {
	if h, awaited := awaitedMirror(model.Of(o.(v1alpha1.Slice)).Mirror); awaited {
		all = append(all, h.String())
	}
	for _, r := range model.Of(o.(v1alpha1.Slice)).Replicas {
		all = append(all, r.Node, string(r.UID))
	}
	return all
}

// SetupWithManager registers the reconciler. It has one worker, which counts the rebuilds.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager) error {
	partition, volume, mirror, snapshot := &v1alpha1.NVMePartition{}, &v1alpha1.Volume{}, &v1alpha1.VolumeMirror{}, &v1alpha1.Snapshot{}
	b := ctrl.NewControllerManagedBy(mgr).Named("mirror").For(mirror)
	for _, index := range []struct {
		name  string
		keys  client.IndexerFunc
		kinds []client.Object
	}{
		{byMirror, mirrorOf, []client.Object{partition, volume}},
		{byAwaitedSource, awaitedSource, []client.Object{partition, volume, mirror, snapshot}},
		{byRelative, relatives, []client.Object{mirror}},
		{byRebuildingNode, func(o client.Object) []string { return rebuildingNodes(o.(*v1alpha1.VolumeMirror)) }, []client.Object{mirror}},
	} {
		for _, kind := range index.kinds {
			if err := mgr.GetFieldIndexer().IndexField(ctx, kind, index.name, index.keys); err != nil {
				return fmt.Errorf("index %T by %s: %w", kind, index.name, err)
			}
		}
	}
	for _, kind := range []client.Object{partition, volume, mirror, snapshot, &v1alpha1.NVMeVolumeAttachment{}} {
		b = b.Watches(kind, handler.EnqueueRequestsFromMapFunc(r.concerned))
	}
	warner, changed := ctrl.NewControllerManagedBy(mgr).Named("evacuated-snapshots"), builder.WithPredicates(predicate.Funcs{UpdateFunc: evacuationChanged})
	for _, kind := range []client.Object{&v1alpha1.StorageNode{}, &v1alpha1.NVMeDeviceClaim{}, &v1alpha1.NVMeDevice{}} {
		b = b.Watches(kind, handler.EnqueueRequestsFromMapFunc(r.evacuees), changed)
		warner = warner.Watches(kind, handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []ctrl.Request {
			return slices.DeleteFunc([]ctrl.Request{requestFor(evacuatedPlace(o))}, func(r ctrl.Request) bool { return r.Name == "" })
		}), changed)
	}
	if err := warner.Complete(reconcile.Func(r.warnEvacuated)); err != nil {
		return err
	}
	onNode := handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, node client.Object) []ctrl.Request { return r.related(ctx, node.GetName()) })
	b = b.Watches(&v1alpha1.StorageNode{}, onNode, builder.WithPredicates(predicate.GenerationChangedPredicate{}))
	b = b.Watches(&corev1.PersistentVolume{}, handler.EnqueueRequestsFromMapFunc(namedBy), builder.WithPredicates(predicate.Funcs{UpdateFunc: func(event.UpdateEvent) bool { return false }}))
	return b.Watches(&v1alpha1.RDMAStorageNode{}, onNode, builder.WithPredicates(predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return silent(e.ObjectOld.(*v1alpha1.RDMAStorageNode)) != silent(e.ObjectNew.(*v1alpha1.RDMAStorageNode))
	}})).Complete(r)
}

func requestFor(name string) ctrl.Request {
	return ctrl.Request{NamespacedName: client.ObjectKey{Name: name}}
}

// namedBy is the volume of a PersistentVolume that has network domains.
func namedBy(_ context.Context, o client.Object) []ctrl.Request {
	if record := o.(*binding.Record); len(record.Domains) > 0 {
		return []ctrl.Request{requestFor(record.Handle.Name)}
	}
	return nil
}

// concerned are the mirror that an object belongs to or may get, and the one that it waits to copy.
func (r *Reconciler) concerned(ctx context.Context, o client.Object) (requests []ctrl.Request) {
	if h, ok := v1alpha1.ReplicaOf(o); ok {
		requests = append(requests, requestFor(h.Name))
	} else if a, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok {
		requests = append(requests, requestFor(a.Spec.VolumeRef.Name))
	} else if v, ok := o.(v1alpha1.Slice); ok && v.IsCarved() {
		requests = append(requests, requestFor(v.GetName()))
	}
	for _, source := range awaitedSource(o) {
		requests = append(requests, r.related(ctx, source)...)
	}
	if v, ok := o.(v1alpha1.Slice); ok {
		requests = append(requests, r.sharingGuests(ctx, model.HandleOf(v))...)
	} else if a, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok && v1alpha1.Deleting(a) {
		requests = append(requests, r.related(ctx, string(a.Spec.VolumeRef.UID))...) // a clone waits for the fence of its source's holder
	}
	return requests
}

// sharingGuests are the awaitedMirror of a volume, or the clones that wait for it.
func (r *Reconciler) sharingGuests(ctx context.Context, volume handle.Handle) []ctrl.Request {
	m := &v1alpha1.VolumeMirror{}
	if r.Client.Get(ctx, client.ObjectKey{Name: volume.Name}, m, client.UnsafeDisableDeepCopy) == nil {
		if h, awaited := awaitedMirror(m); awaited {
			return []ctrl.Request{requestFor(h.Name)}
		}
	}
	return r.related(ctx, volume.String())
}
func (r *Reconciler) related(ctx context.Context, relative string) (requests []ctrl.Request) {
	var list v1alpha1.VolumeMirrorList
	if err := r.Client.List(ctx, &list, client.MatchingFields{byRelative: relative}, client.UnsafeDisableDeepCopy); err != nil {
		log.FromContext(ctx).Error(err, "replicated volumes are not reconciled", "of", relative)
	}
	for i := range list.Items {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
	}
	return requests
}
