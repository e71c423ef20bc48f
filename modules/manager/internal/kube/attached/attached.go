// Package attached finds the volume that an attachment serves. For a replica that is its mirror.
package attached

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Name is that of the volume's object.
func Name(a *v1alpha1.NVMeVolumeAttachment) string {
	if h, replica := v1alpha1.ReplicaOf(a); replica {
		return h.Name
	}
	return a.Spec.VolumeRef.Name // a mirror has the name of its origin
}

// Volume returns nil if there is none. Callers must not modify it.
func Volume(ctx context.Context, cache client.Reader, a *v1alpha1.NVMeVolumeAttachment) (v1alpha1.Slice, error) {
	m, ref := &v1alpha1.VolumeMirror{}, a.Spec.VolumeRef
	switch err := cache.Get(ctx, client.ObjectKey{Name: Name(a)}, m, client.UnsafeDisableDeepCopy); {
	case err == nil && !m.AwaitsOrigin():
		return m, nil
	case client.IgnoreNotFound(err) != nil:
		return nil, err
	}
	v := v1alpha1.NewSlice(ref.Kind)
	if v == nil || ref.Name != Name(a) {
		return nil, nil
	}
	if err := cache.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, v, client.UnsafeDisableDeepCopy); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return v, nil
}
