package controller

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// DeleteVolume deletes the volume's object and waits until distort-agent has deleted export and
// data: the object is gone then, or stays only for its snapshots or until its space is zeroed.
func (s *Server) DeleteVolume(ctx context.Context, r *csi.DeleteVolumeRequest) (*csi.DeleteVolumeResponse, error) {
	h, err := request.ParseVolumeID(r.GetVolumeId(), s.namespace)
	if errors.Is(err, request.ErrNoVolume) {
		return &csi.DeleteVolumeResponse{}, nil
	}
	if err != nil {
		return nil, toStatus(err)
	}
	release, err := s.guard(h.Name)
	if err != nil {
		return nil, toStatus(err)
	}
	defer release()
	if err := s.deleteVolume(ctx, h); err != nil {
		return nil, toStatus(fmt.Errorf("delete volume %s: %w", h, err))
	}
	return &csi.DeleteVolumeResponse{}, nil
}

func (s *Server) deleteVolume(ctx context.Context, h handle.Handle) error {
	p, cached, err := s.volumeNow(ctx, h)
	if err != nil {
		return err
	}
	// Attachments that the cache has not heard of yet still hold the object:
	// distort-agent revokes every host before it lets go.
	attached, err := s.cachedAttachments(ctx, h.UID)
	if err != nil {
		return err
	}
	if len(attached) > 0 && (p == nil || !isMirror(p)) {
		var holders []string
		for _, a := range attached {
			holders = append(holders, fmt.Sprintf("%s (node %s)", a.Name, a.Spec.NodeID))
		}
		return refusef(errState, "attached by NVMeVolumeAttachment %s", strings.Join(holders, ", "))
	}
	if p == nil {
		return nil
	}
	sub := s.subscribe(p)
	defer sub.Close()
	if users := model.Of(p).Users(); len(users) > 0 {
		return refusef(errState, "published to node %s", users[0].NodeID)
	}
	if err := s.checkReleased(ctx, h, p); err != nil {
		return err
	}
	if err := s.remove(ctx, p); err != nil {
		return err
	}
	latest := p
	gone := await.Gone[v1alpha1.Slice](p.GetUID(), cached)
	_, err = sub.Until(ctx, func(o await.Observation[v1alpha1.Slice]) (bool, error) {
		if o.Found {
			latest = o.Object
			if latest.GetUID() == p.GetUID() && (v1alpha1.OnlySnapshotsRemain(latest) || erasing(latest)) {
				return true, nil
			}
			c := meta.FindStatusCondition(latest.GetConditions(), v1alpha1.ConditionExported)
			if latest.GetUID() == p.GetUID() && c != nil && (c.Reason == v1alpha1.ReasonHostsConnected || c.Reason == v1alpha1.ReasonHasDependants) {
				return false, refusef(errState, "%s", describe(c))
			}
		}
		return gone(o)
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s: %w", progress(latest), err)
	}
	return err
}

// checkReleased refuses a deletion that only a restore has caused. A PersistentVolume that comes back with
// the UID of its former claim looks to Kubernetes as if that claim had been deleted.
func (s *Server) checkReleased(ctx context.Context, h handle.Handle, p v1alpha1.Slice) error {
	if !v1alpha1.AwaitsClaim(p) || p.GetAnnotations()[v1alpha1.ConfirmDeleteAnnotation] == string(p.GetUID()) {
		return nil
	}
	pv, err := s.persistentVolume(ctx, h)
	if pv == nil {
		return err
	}
	return refusef(errState, "the volume was restored, and no claim has been bound to it since. To use it, remove spec.claimRef.uid from PersistentVolume %s. "+
		"To delete it, annotate %s %s with %s=%s", pv.Name, p.GetReference().Kind, p.GetName(), v1alpha1.ConfirmDeleteAnnotation, p.GetUID())
}

// erasing reports whether all that is left of a deletion is to zero the volume's space. A volume
// that is still being created has the reason Zeroing too, but not the reason Deleting.
func erasing(v v1alpha1.Slice) bool {
	provisioned := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionProvisioned)
	exported := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionExported)
	return provisioned != nil && provisioned.Reason == v1alpha1.ReasonZeroing && exported != nil && exported.Reason == v1alpha1.ReasonDeleting
}

// remove confirms and asks for the deletion of an object in this life, once. That it is
// gone already, or that another one has its name, is success.
func (s *Server) remove(ctx context.Context, o client.Object) error {
	if err := s.protection.Confirm(ctx, o); err != nil || o.GetDeletionTimestamp() != nil {
		return err
	}
	uid := o.GetUID()
	err := s.client.Delete(ctx, o, client.Preconditions{UID: &uid})
	// The API server answers Conflict when the UID differs.
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete %T %s: %w", o, client.ObjectKeyFromObject(o), err)
	}
	return nil
}
