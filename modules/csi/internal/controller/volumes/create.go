package volumes

import (
	"context"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

type volumeWatch = store.Watch[v1alpha1.Slice]

// creator creates the object of one volume, and waits until the volume is exported.
type creator struct {
	store          *store.Store
	inventory      *inventory.Inventory
	authentication v1alpha1.Authentication
}

// create is for a request whose volume was not found.
func (c creator) create(ctx context.Context, want request.CreateVolume) (v1alpha1.Slice, error) {
	wanted, err := want.Object()
	if err != nil {
		return nil, err
	}
	wanted.SetFinalizers([]string{v1alpha1.SliceFinalizer})
	if m, mirrored := wanted.(*v1alpha1.VolumeMirror); mirrored {
		m.Spec.Authentication = c.authentication
		m.Spec.InitialReplicas, err = c.inventory.Degraded(ctx, want)
		if err != nil {
			return nil, err
		}
	}
	watch := c.store.WatchVolume(wanted)
	defer watch.Close()
	v, err := watch.GetOrCreate(ctx, func() (v1alpha1.Slice, error) { return store.CopyVolume(wanted), nil })
	if err != nil {
		return nil, err
	}
	if err := checkSameRequest(v, wanted); err != nil {
		return nil, err
	}
	return c.awaitReady(ctx, watch, want, v)
}

// resume is for a request whose volume an earlier call has created.
func (c creator) resume(ctx context.Context, want request.CreateVolume, existing v1alpha1.Slice) (v1alpha1.Slice, error) {
	wanted, err := want.Object()
	if err != nil {
		return nil, err
	}
	if err := checkSameRequest(existing, wanted); err != nil {
		return nil, err
	}
	watch := c.store.WatchVolume(existing)
	defer watch.Close()
	return c.awaitReady(ctx, watch, want, existing)
}

func checkSameRequest(v, wanted v1alpha1.Slice) error {
	if v.GetRequestFingerprint() == wanted.GetRequestFingerprint() {
		return nil
	}
	return refusal.Newf(refusal.ErrConflict, "%s %s was requested with other parameters, capabilities or size (%s; now %s)",
		v.GetReference().Kind, v.GetName(), summary(v), summary(wanted))
}

// summary distinguishes two requests of one name in a message.
func summary(v v1alpha1.Slice) string {
	return fmt.Sprintf("%d bytes %s %s %s over %s", v.GetSize(), v.GetAccessMode(), v.GetAccessType(), v.GetFilesystem(), v.GetTransport())
}

// awaitReady waits until the volume is exported. It withdraws a new volume that never will be.
func (c creator) awaitReady(ctx context.Context, watch *volumeWatch, want request.CreateVolume, v v1alpha1.Slice) (v1alpha1.Slice, error) {
	waitCtx, cancel := withTimeToReportProgress(ctx, want)
	defer cancel()
	v, err := watch.Until(waitCtx, v, isProvisioned, progress.Volume)
	if isFinal(err) {
		if mayBeHandedOut(v) {
			return nil, refusal.Newf(refusal.ErrNotYet, "volume exists and is not healthy: %v", err)
		}
		return nil, c.withdraw(ctx, watch, v, err)
	}
	if err != nil {
		return nil, err
	}
	if m, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
		c.warnOfMissingReplicas(ctx, want, m)
	}
	return v, nil
}

// withTimeToReportProgress ends the wait for a copy, which may take many calls, early enough to say how far it has come.
func withTimeToReportProgress(ctx context.Context, want request.CreateVolume) (context.Context, context.CancelFunc) {
	deadline, _ := ctx.Deadline()
	if want.Source != nil && time.Until(deadline) > 10*store.AnswerMargin {
		return store.WithAnswerMargin(ctx)
	}
	return ctx, func() {}
}

// withdraw deletes the object of a request that cannot be met, before the caller is told so. The caller will not
// ask again, or will ask for another place, so nobody would ever delete a volume that is placed later.
func (c creator) withdraw(ctx context.Context, watch *volumeWatch, v v1alpha1.Slice, reason error) error {
	if err := c.store.Delete(ctx, v); err != nil {
		return refusal.AfterWithdrawal(reason, err)
	}
	if _, err := watch.UntilGone(ctx, v, true, nil); err != nil {
		return refusal.Newf(refusal.ErrBusy, "%v; the request is still being withdrawn: %v", reason, err)
	}
	return reason
}

// warnOfMissingReplicas tells the claim if its volume begins with fewer replicas than the class says.
func (c creator) warnOfMissingReplicas(ctx context.Context, want request.CreateVolume, m *v1alpha1.VolumeMirror) {
	if m.Spec.InitialReplicas == 0 {
		return
	}
	c.store.Warn(ctx, store.Claim(want.RequestedBy), v1alpha1.ReasonDegraded, fmt.Sprintf(
		"The volume was created with %d of its %d replicas, because a storage node is down. The others are added when it is back",
		m.Spec.InitialReplicas, m.Spec.Replicas))
}
