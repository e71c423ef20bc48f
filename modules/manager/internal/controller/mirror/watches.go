package mirror

import (
	"context"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// watches finds the volumes that the change of an object concerns.
type watches struct {
	cache client.Reader
}

func requestFor(name string) ctrl.Request {
	return ctrl.Request{NamespacedName: client.ObjectKey{Name: name}}
}

// concerned returns the mirror that an object belongs to or may get, the mirror that the object waits to copy, and
// the mirrors at the other end of a clone.
func (w watches) concerned(ctx context.Context, o client.Object) []ctrl.Request {
	var requests []ctrl.Request
	if name, found := mirrorName(o); found {
		requests = append(requests, requestFor(name))
	}
	for _, source := range awaitedSourceKeys(o) {
		requests = append(requests, relatedMirrors(ctx, w.cache, source)...)
	}
	switch o := o.(type) {
	case v1alpha1.Slice:
		requests = append(requests, w.sourceOrClones(ctx, model.HandleOf(o))...)
	case *v1alpha1.NVMeVolumeAttachment:
		// A clone waits for the fence of its source's holder.
		if v1alpha1.Deleting(o) {
			requests = append(requests, relatedMirrors(ctx, w.cache, string(o.Spec.VolumeRef.UID))...)
		}
	}
	return requests
}

// mirrorName returns the name of the mirror that an object belongs to or may get.
func mirrorName(o client.Object) (name string, found bool) {
	if mirror, owned := v1alpha1.ReplicaOf(o); owned {
		return mirror.Name, true
	}
	switch o := o.(type) {
	case *v1alpha1.NVMeVolumeAttachment:
		return o.Spec.VolumeRef.Name, true
	case v1alpha1.Slice:
		return o.GetName(), o.IsCarved()
	}
	return "", false
}

// sourceOrClones returns the source that a volume waits for, or else the clones that wait for the volume.
func (w watches) sourceOrClones(ctx context.Context, volume handle.Handle) []ctrl.Request {
	m := &v1alpha1.VolumeMirror{}
	if err := w.cache.Get(ctx, client.ObjectKey{Name: volume.Name}, m, client.UnsafeDisableDeepCopy); err == nil {
		if source, awaited := view.AwaitedSource(m); awaited {
			return []ctrl.Request{requestFor(source.Name)}
		}
	}
	return relatedMirrors(ctx, w.cache, volume.String())
}

// onNode returns the mirrors that have a replica on a storage node.
func (w watches) onNode(ctx context.Context, node client.Object) []ctrl.Request {
	return relatedMirrors(ctx, w.cache, node.GetName())
}

// evacuees returns the volumes at the place that an object may have evacuated.
func (w watches) evacuees(ctx context.Context, o client.Object) []ctrl.Request {
	place, evacuated := evacuatedPlace(o)
	if !evacuated {
		return nil
	}
	replicas, err := gather.Replicas(ctx, w.cache)
	if err != nil {
		log.FromContext(ctx).Error(err, "volumes are not evacuated", "from", place)
	}
	var requests []ctrl.Request
	for _, replica := range replicas {
		if model.StorageOf(replica).Is(place) {
			requests = append(requests, requestFor(model.HandleOf(replica).Name))
		}
	}
	return requests
}

// requestForPlace returns a request that names the place that an object may have evacuated.
func requestForPlace(_ context.Context, o client.Object) []ctrl.Request {
	if place, evacuated := evacuatedPlace(o); evacuated {
		return []ctrl.Request{requestFor(place)}
	}
	return nil
}

// namedBy returns the volume of a PersistentVolume that has network domains.
func namedBy(_ context.Context, o client.Object) []ctrl.Request {
	if record := o.(*binding.Record); len(record.Domains) > 0 && record.Handle.Name != "" {
		return []ctrl.Request{requestFor(record.Handle.Name)}
	}
	return nil
}
