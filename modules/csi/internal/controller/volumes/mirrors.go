package volumes

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// mirrors turns plain volumes into mirrored ones, and changes their number of replicas.
type mirrors struct {
	store          *store.Store
	authentication v1alpha1.Authentication
}

// add gives a plain volume a mirror, and waits until the mirror has taken the volume over.
func (ms mirrors) add(ctx context.Context, plain v1alpha1.Slice) (*v1alpha1.VolumeMirror, error) {
	m := v1alpha1.NewMirrorOver(plain)
	m.Spec.Authentication = ms.authentication
	err := ms.store.Client.Create(ctx, m)
	if apierrors.IsAlreadyExists(err) {
		m = &v1alpha1.VolumeMirror{}
		err = ms.store.Live.Get(ctx, client.ObjectKey{Name: plain.GetName()}, m)
	}
	if err != nil {
		return nil, fmt.Errorf("create VolumeMirror %s: %w", plain.GetName(), err)
	}
	if m.VolumeHandle() != v1alpha1.HandleOf(plain) {
		return nil, refusal.Newf(refusal.ErrState, "VolumeMirror %s belongs to volume %s", m.Name, m.VolumeHandle())
	}
	return ms.store.AwaitMirror(ctx, m, func(m *v1alpha1.VolumeMirror) (bool, error) { return m.IsCarved(), nil })
}

// setReplicas records how many replicas a volume shall have, and 0 leaves the number as it is.
// distort-manager then adds or removes replicas, which may take hours.
func (ms mirrors) setReplicas(ctx context.Context, v v1alpha1.Slice, replicas int32) (v1alpha1.Slice, error) {
	if replicas <= 0 || replicas == model.Of(v).Wanted {
		return v, nil
	}
	var err error
	if _, mirrored := v.(*v1alpha1.VolumeMirror); !mirrored {
		v, err = ms.add(ctx, v)
		if err != nil {
			return nil, err
		}
	}
	set := func(changed v1alpha1.Slice) { model.Of(changed).Mirror.Spec.Replicas = replicas }
	for model.Of(v).Wanted != replicas {
		v, err = ms.store.PatchVolume(ctx, v, "set the replicas of VolumeMirror "+v.GetName(), set)
		if err != nil {
			return nil, err
		}
	}
	return v, nil
}
