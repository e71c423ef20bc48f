package volumes

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// Deleter deletes volumes.
type Deleter struct{ store *store.Store }

// NewDeleter returns a Deleter.
func NewDeleter(s *store.Store) *Deleter { return &Deleter{store: s} }

// Delete deletes the volume's object, and waits until distort-agent has deleted export and data. The object is
// gone then, or stays only for its snapshots or until its space is zeroed. Delete succeeds if the volume does not exist.
func (d *Deleter) Delete(ctx context.Context, h handle.Handle) error {
	v, cached, err := d.store.FindVolume(ctx, h)
	if err != nil {
		return err
	}
	if m, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
		err = checkNoUsers(m)
	} else {
		err = d.checkNoAttachments(ctx, h)
	}
	if err != nil {
		return err
	}
	if v == nil {
		return nil
	}
	if err := d.checkReleased(ctx, h, v); err != nil {
		return err
	}
	watch := d.store.WatchVolume(v)
	defer watch.Close()
	if err := d.store.Delete(ctx, v); err != nil {
		return err
	}
	_, err = watch.UntilGoneOr(ctx, v, cached, isDataDeleted, progress.Volume)
	return err
}

func checkNoUsers(m *v1alpha1.VolumeMirror) error {
	if users := model.Of(m).Users(); len(users) > 0 {
		return refusal.Newf(refusal.ErrState, "published to node %s", users[0].NodeID)
	}
	return nil
}

// checkNoAttachments asks only the cache. An attachment that the cache has not heard of yet still holds the volume:
// distort-agent revokes every host before it releases the object.
func (d *Deleter) checkNoAttachments(ctx context.Context, h handle.Handle) error {
	attachments, err := d.store.AttachmentsOf(ctx, h.UID)
	if err != nil {
		return err
	}
	if len(attachments) == 0 {
		return nil
	}
	var holders []string
	for _, a := range attachments {
		holders = append(holders, fmt.Sprintf("%s (node %s)", a.Name, a.Spec.NodeID))
	}
	return refusal.Newf(refusal.ErrState, "attached by NVMeVolumeAttachment %s", strings.Join(holders, ", "))
}

// checkReleased refuses a deletion that only a restore has caused. A PersistentVolume that comes back with
// the UID of its former claim looks to Kubernetes as if that claim had been deleted.
func (d *Deleter) checkReleased(ctx context.Context, h handle.Handle, v v1alpha1.Slice) error {
	confirmed := v.GetAnnotations()[v1alpha1.ConfirmDeleteAnnotation] == string(v.GetUID())
	if confirmed || !v1alpha1.AwaitsClaim(v) {
		return nil
	}
	pv, err := d.store.PersistentVolume(ctx, h)
	if err != nil || pv == nil {
		return err
	}
	return refusal.Newf(refusal.ErrState, "the volume was restored, and no claim has been bound to it since. To use it, remove spec.claimRef.uid from PersistentVolume %s. "+
		"To delete it, annotate %s %s with %s=%s", pv.Name, v.GetReference().Kind, v.GetName(), v1alpha1.ConfirmDeleteAnnotation, v.GetUID())
}

// isDataDeleted reports whether a deleted volume's object stays only for its snapshots, or until its space is zeroed.
// It returns an error if distort-agent refuses the deletion.
func isDataDeleted(v v1alpha1.Slice) (bool, error) {
	if v1alpha1.OnlySnapshotsRemain(v) {
		return true, nil
	}
	exported := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionExported)
	if exported == nil {
		return false, nil
	}
	switch exported.Reason {
	case v1alpha1.ReasonHostsConnected, v1alpha1.ReasonHasDependants:
		return false, refusal.Newf(refusal.ErrState, "%s", progress.Condition(exported))
	case v1alpha1.ReasonDeleting:
		// A volume that is still being created has the reason Zeroing too, but not the reason Deleting.
		provisioned := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionProvisioned)
		return provisioned != nil && provisioned.Reason == v1alpha1.ReasonZeroing, nil
	}
	return false, nil
}
