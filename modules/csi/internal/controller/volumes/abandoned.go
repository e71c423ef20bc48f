package volumes

import (
	"context"
	"errors"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

const sweepPeriod = 20 * time.Second

// Sweeper deletes the copies whose claim was deleted before it was bound.
//
// A copy can outlast many calls of CreateVolume. If its claim and its source are deleted meanwhile, csi-provisioner
// never calls again, and so never learns of a volume to delete.
type Sweeper struct{ store *store.Store }

// NewSweeper returns a Sweeper.
func NewSweeper(s *store.Store) *Sweeper { return &Sweeper{store: s} }

// Run sweeps periodically until the context ends.
func (s *Sweeper) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(sweepPeriod):
		}
		err := s.sweep(ctx)
		if err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "abandoned copies are not deleted")
		}
	}
}

func (s *Sweeper) sweep(ctx context.Context) error {
	var all v1alpha1.VolumeMirrorList
	if err := s.store.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	var failures []error
	for i := range all.Items {
		failures = append(failures, s.deleteIfAbandoned(ctx, &all.Items[i]))
	}
	return errors.Join(failures...)
}

func (s *Sweeper) deleteIfAbandoned(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	abandoned, err := s.isAbandoned(ctx, m)
	if err != nil || !abandoned {
		return err
	}
	log.FromContext(ctx).Info("deleting a copy whose claim is gone", "volume", m.Name)
	return s.store.Delete(ctx, m.DeepCopy())
}

func (s *Sweeper) isAbandoned(ctx context.Context, m *v1alpha1.VolumeMirror) (bool, error) {
	namespace, name, requested := strings.Cut(m.Annotations[v1alpha1.RequestedByAnnotation], "/")
	if !requested || !isUnusedCopy(m) {
		return false, nil
	}
	err := s.store.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &corev1.PersistentVolumeClaim{})
	if !apierrors.IsNotFound(err) {
		return false, err
	}
	pv, err := s.store.PersistentVolume(ctx, m.VolumeHandle())
	if err != nil {
		return false, err
	}
	return pv == nil, nil
}

// isUnusedCopy reports whether a mirror is a copy that no claim has had, and that is not being deleted.
func isUnusedCopy(m *v1alpha1.VolumeMirror) bool {
	if m.Spec.Seed == nil || v1alpha1.Deleting(m) {
		return false
	}
	// distort-manager gives each mirror a binding as soon as a claim has it.
	used := medium.BindingOf(m) != nil || model.Of(m).Holder != nil
	return !used && !v1alpha1.Restored(m)
}
