package controller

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
)

// A copy can outlast many calls of CreateVolume. If its claim and its source are deleted meanwhile, csi-provisioner
// never calls again, and so never learns of a volume to delete.

const abandonedPeriod = 20 * time.Second

// deleteAbandoned deletes the copies whose claim was deleted before it was bound.
func (s *Server) deleteAbandoned(ctx context.Context) {
	var all v1alpha1.VolumeMirrorList
	err := s.client.List(ctx, &all, client.UnsafeDisableDeepCopy)
	for i := range all.Items {
		abandoned, failure := s.abandoned(ctx, &all.Items[i])
		if abandoned {
			log.FromContext(ctx).Info("deleting a copy whose claim is gone", "volume", all.Items[i].Name)
			failure = s.remove(ctx, all.Items[i].DeepCopy())
		}
		err = errors.Join(err, failure)
	}
	if err != nil && ctx.Err() == nil {
		log.FromContext(ctx).Error(err, "abandoned copies are not deleted")
	}
}

func (s *Server) abandoned(ctx context.Context, m *v1alpha1.VolumeMirror) (bool, error) {
	namespace, name, requested := strings.Cut(m.Annotations[v1alpha1.RequestedByAnnotation], "/")
	// distort-manager gives each mirror a binding as soon as a claim has it.
	if m.Spec.Seed == nil || !requested || medium.BindingOf(m) != nil || model.Of(m).Holder != nil || v1alpha1.Restored(m) || v1alpha1.Deleting(m) {
		return false, nil
	}
	if err := s.live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &corev1.PersistentVolumeClaim{}); !apierrors.IsNotFound(err) {
		return false, err
	}
	pv, err := s.persistentVolume(ctx, m.VolumeHandle())
	return pv == nil && err == nil, err
}
