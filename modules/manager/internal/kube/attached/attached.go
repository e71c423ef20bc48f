// Package attached finds the volume that an attachment serves. For a replica that is its mirror, and for the client of a
// shared volume it is the volume below the server.
package attached

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Name is that of the volume's object.
func Name(a *v1alpha1.NVMeVolumeAttachment) string {
	return a.VolumeHandle().Name // a mirror has the name of its origin
}

// Volume returns nil if there is none. Callers must not modify it.
func Volume(ctx context.Context, cache client.Reader, a *v1alpha1.NVMeVolumeAttachment) (v1alpha1.Slice, error) {
	m, ref := &v1alpha1.VolumeMirror{}, a.Spec.VolumeRef
	if a.IsClient() {
		h := a.VolumeHandle()
		ref = v1alpha1.VolumeReference{Kind: v1alpha1.VolumeKind(h.Kind), Namespace: h.Namespace, Name: h.Name}
	}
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
