package store

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
)

// ReadMirror returns the mirror that a handle stands for, or nil. A mirror with an origin stands for
// the origin's handle only once distort-manager has made the origin its first replica.
func ReadMirror(ctx context.Context, reader client.Reader, h handle.Handle) (*v1alpha1.VolumeMirror, error) {
	m := &v1alpha1.VolumeMirror{}
	err := reader.Get(ctx, client.ObjectKey{Name: h.Name}, m)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read VolumeMirror %s: %w", h.Name, err)
	}
	if m.VolumeHandle() != h || m.AwaitsOrigin() {
		return nil, nil
	}
	return m, nil
}

// readMirrorOver returns the mirror that has taken over the handle of a plain volume, or nil.
func readMirrorOver(ctx context.Context, reader client.Reader, h handle.Handle) (*v1alpha1.VolumeMirror, error) {
	if h.Kind == handle.VolumeMirror {
		return nil, nil
	}
	return ReadMirror(ctx, reader, h)
}

// IsOrigin reports whether a mirror has taken over the handle of this volume.
func IsOrigin(v v1alpha1.Slice) bool {
	parent, isReplica := v1alpha1.ReplicaOf(v)
	return isReplica && parent == v1alpha1.HandleOf(v)
}

// IsMirrored reports whether a handle stands for a mirror, as far as the cache knows. A call that acts on the origin
// just after its takeover does no harm: the origin is the only current replica until a rebuild has finished.
func (s *Store) IsMirrored(ctx context.Context, h handle.Handle) (bool, error) {
	m, err := ReadMirror(ctx, s.Client, h)
	if err != nil {
		return false, err
	}
	return m != nil || h.Kind == handle.VolumeMirror, nil
}

// AwaitMirror is Watch.Until for a mirror. It ends early enough to tell the caller what is missing.
func (s *Store) AwaitMirror(ctx context.Context, m *v1alpha1.VolumeMirror, done func(*v1alpha1.VolumeMirror) (bool, error)) (*v1alpha1.VolumeMirror, error) {
	ctx, cancel := WithAnswerMargin(ctx)
	defer cancel()
	watch := s.WatchVolume(m)
	defer watch.Close()
	latest, err := watch.Until(ctx, m,
		func(v v1alpha1.Slice) (bool, error) { return done(model.Of(v).Mirror) },
		func(v v1alpha1.Slice) string { return progress.Mirror(model.Of(v).Mirror) })
	return model.Of(latest).Mirror, err
}
