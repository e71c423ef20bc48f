package attachment

import (
	"context"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/counters"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// targetTimeout bounds the question whether a target can authenticate.
const targetTimeout = 30 * time.Second

// Reconciler reconciles the NVMeVolumeAttachments of one node. All fields but
// Counters, Latest, Restored and Tracer are required.
type Reconciler struct {
	// Client reads from a cache that holds this node's objects only, with
	// objects.Indexes.
	Client   client.Client
	Recorder events.EventRecorder
	NodeName string
	Drivers  storage.Registry
	Exporter *export.Exporter
	Counters *counters.Counters
	// Latest returns a volume as this agent wrote it last, when that is newer than the
	// cached one: an attachment is often made within a moment of the export. Nil: there is
	// only the cache.
	Latest func(v1alpha1.Slice) v1alpha1.Slice
	// Restored is closed when the exports were restored (export.Restore); nobody is
	// admitted before. Nil: there is nothing to wait for.
	Restored <-chan struct{}
	// Delay is the interval of reconcileutil.Poll.
	Delay func() time.Duration
	// Tracer makes spans of what was done; nil makes none.
	Tracer *telemetry.Tracer

	writer  reconcileutil.Writer[*v1alpha1.NVMeVolumeAttachment]
	volumes reconcileutil.Writer[v1alpha1.Slice]
	// searches has a context.CancelFunc for each attachment whose holes are being found.
	searches sync.Map
}

// Reconcile implements reconcile.Reconciler for attachments in any state.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	return r.reconcile(ctx, req, func(client.Object) bool { return true })
}

// reconcile leaves an attachment that is not chosen to the other queue.
func (r *Reconciler) reconcile(ctx context.Context, req ctrl.Request, chosen func(client.Object) bool) (ctrl.Result, error) {
	a, found, err := r.writer.Get(ctx, r.Client, req.NamespacedName, &v1alpha1.NVMeVolumeAttachment{})
	if !found || a.Spec.TargetNode != r.NodeName || !chosen(a) {
		return ctrl.Result{}, err
	}
	ctx = telemetry.Log(r.Tracer.Collect(ctx), a, "volume", a.Spec.VolumeRef.Name, "host", a.Spec.NodeID, "attachmentID", a.Spec.AttachmentID)
	held := controllerutil.ContainsFinalizer(a, v1alpha1.AccessFinalizer)
	switch {
	case v1alpha1.Deleting(a) && !held:
		return ctrl.Result{}, nil
	case v1alpha1.Deleting(a):
		return reconcileutil.RequeueOnConflict(r.revoke(ctx, a))
	case !held:
		// No host is admitted that could not be fenced. The patch triggers the next reconcile.
		_, err := r.writer.AddFinalizer(ctx, r.Client, a, v1alpha1.AccessFinalizer)
		return reconcileutil.RequeueOnConflict(ctrl.Result{}, client.IgnoreNotFound(err))
	}
	if err := export.Await(ctx, r.Restored); err != nil {
		return ctrl.Result{}, err
	}
	return reconcileutil.RequeueOnConflict(r.admit(ctx, a))
}

// write patches the status, and returns the object as it is then. The optimistic lock keeps a delayed
// patch of a crashed agent away from a later attachment of the same name.
func (r *Reconciler) write(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, st v1alpha1.NVMeVolumeAttachmentStatus) (*v1alpha1.NVMeVolumeAttachment, error) {
	changed := a.DeepCopy()
	changed.Status = st
	return changed, r.writer.PatchStatus(ctx, r.Client, a, changed, client.MergeFromWithOptimisticLock{})
}

// volumeOf returns the volume that the attachment refers to; nil when it does not
// exist with that UID any more.
func (r *Reconciler) volumeOf(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) (v1alpha1.Slice, error) {
	ref := a.Spec.VolumeRef
	s := v1alpha1.NewSlice(ref.Kind)
	if s == nil {
		return nil, nil
	}
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	switch err := r.Client.Get(ctx, key, s); {
	case apierrors.IsNotFound(err):
		r.volumes.Forget(key)
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read %s %s: %w", ref.Kind, key, err)
	case !objects.Refers(a, s):
		return nil, nil
	}
	if r.Latest != nil {
		s = r.Latest(s)
	}
	return r.volumes.Latest(s), nil
}
