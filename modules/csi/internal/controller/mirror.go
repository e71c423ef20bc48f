package controller

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// readMirror returns the mirror that a handle stands for, or nil. One with an origin does so only once
// distort-manager has made that its first replica.
func readMirror(ctx context.Context, reader client.Reader, h handle.Handle) (*v1alpha1.VolumeMirror, error) {
	m := &v1alpha1.VolumeMirror{}
	if err := reader.Get(ctx, client.ObjectKey{Name: h.Name}, m); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read VolumeMirror %s: %w", h.Name, err)
	}
	if m.UID == "" || m.VolumeHandle() != h || m.AwaitsOrigin() {
		return nil, nil
	}
	return m, nil
}

func isMirror(v v1alpha1.Slice) bool { return model.Of(v).Mirror != nil }

// isOrigin reports whether a mirror has taken over the handle of this volume.
func isOrigin(v v1alpha1.Slice) bool {
	parent, replica := v1alpha1.ReplicaOf(v)
	return replica && parent == v1alpha1.HandleOf(v)
}

// mirrored reports whether a handle stands for a mirror, as far as the cache knows. A call that acts on the origin
// just after its takeover does no harm: that is the only current replica until a rebuild has finished.
func (s *Server) mirrored(ctx context.Context, h handle.Handle) (bool, error) {
	m, err := readMirror(ctx, s.client, h)
	return m != nil || h.Kind == handle.VolumeMirror, err
}

// ensureMirror gives a volume that has none a mirror, and waits until that has taken it over.
func (s *Server) ensureMirror(ctx context.Context, v v1alpha1.Slice) (*v1alpha1.VolumeMirror, error) {
	if m := model.Of(v).Mirror; m != nil {
		return m, nil
	}
	m := v1alpha1.NewMirrorOver(v)
	m.Spec.Authentication = s.authentication
	err := s.client.Create(ctx, m)
	if apierrors.IsAlreadyExists(err) {
		m = &v1alpha1.VolumeMirror{}
		err = s.live.Get(ctx, client.ObjectKey{Name: v.GetName()}, m)
	}
	if err != nil {
		return nil, fmt.Errorf("create VolumeMirror %s: %w", v.GetName(), err)
	}
	if m.VolumeHandle() != v1alpha1.HandleOf(v) {
		return nil, refusef(errState, "VolumeMirror %s belongs to volume %s", m.Name, m.VolumeHandle())
	}
	return s.awaitMirror(ctx, m, func(m *v1alpha1.VolumeMirror) (bool, error) { return m.IsCarved(), nil })
}

// setReplicas records how many a volume shall have. distort-manager then adds or removes them, which may take hours.
func (s *Server) setReplicas(ctx context.Context, v v1alpha1.Slice, replicas int32) (v1alpha1.Slice, error) {
	for replicas > 0 && replicas != model.Of(v).Wanted {
		m, err := s.ensureMirror(ctx, v)
		if err != nil || m.Spec.Replicas == replicas {
			return m, err
		}
		v, err = s.change(ctx, m, "set the replicas of VolumeMirror "+m.Name, func(v v1alpha1.Slice) { model.Of(v).Mirror.Spec.Replicas = replicas })
		if err != nil {
			return nil, err
		}
	}
	return v, nil
}
