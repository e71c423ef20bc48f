package attachment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/writecache"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/metrics"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// admit puts the attachment's host on the target's list, or says why not.
func (r *Reconciler) admit(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) (ctrl.Result, error) {
	p, err := r.volumeOf(ctx, a)
	if err != nil {
		return ctrl.Result{}, err
	}
	began := time.Now()
	g, f := r.grant(ctx, a, p)
	if f != nil && errors.Is(f, errOutdated) {
		return ctrl.Result{}, nil
	}
	if p != nil {
		if err := r.copyFormatted(ctx, a, p); err != nil {
			return ctrl.Result{}, err
		}
	}
	if _, err := r.write(ctx, a, admission(a, p, g, f)); err != nil {
		return ctrl.Result{}, err
	}
	r.trace(ctx, a, began, f)
	r.recordEvents(a, f)
	reconcileutil.ReportRetained(r.Recorder, a, a.Status.Conditions)
	return reconcileutil.Result(f, r.Delay)
}

// errOutdated: the object that a reconcile began with has changed since, and its
// change triggers the next one.
var errOutdated = errors.New("attachment changed meanwhile")

// terms are those on which a host is admitted.
type terms struct {
	auth  export.Authentication
	cache writecache.Cache
}

// grant admits the attachment's host, with keys if it is to have them. Without a failure, the target was
// read back so.
func (r *Reconciler) grant(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) (t terms, _ *reconcileutil.Failure) {
	if r.Exporter.History.Ended(a) {
		return t, fail(v1alpha1.ReasonAttachmentEnded, reconcileutil.Terminal, errors.New("this attachment was fenced before, so its object comes from an older state of etcd"))
	}
	if f := refuse(a, p); f != nil {
		if p != nil && export.LostWrites(a, r.Exporter.Cache(ctx, p, "")) {
			f = cacheLost
		}
		return t, f
	}
	if _, rolledBack := r.Exporter.History.RolledBack(p); rolledBack {
		// distort-manager must learn of that before it learns of a grant.
		return t, fail(v1alpha1.ReasonVolumeNotExported, reconcileutil.Backoff, errors.New("the replica's object comes from an older state of etcd"))
	}
	deciding, cancel := context.WithTimeout(ctx, targetTimeout)
	defer cancel()
	var err error
	if t.auth, err = r.Exporter.Authentication(deciding, p, a); err != nil {
		return t, fail(v1alpha1.ReasonGrantFailed, reconcileutil.Backoff, err)
	}
	path, err := r.Drivers.Path(ctx, p)
	if err != nil {
		return t, fail(v1alpha1.ReasonVolumeNotExported, reconcileutil.Poll, err)
	}
	t.cache = r.Exporter.Cache(ctx, p, path)
	return t, r.ensure(ctx, a, p, path, t)
}

var cacheLost = fail(v1alpha1.ReasonWriteCacheLost, reconcileutil.OnEvent, errors.New(
	"the storage node was restarted uncleanly or has lost the drive, so writes that were not flushed may be gone; delete the pods that use the volume"))

// ensure makes the export exact. That also fences a host that is refused now and was admitted before.
func (r *Reconciler) ensure(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice, path string, t terms) *reconcileutil.Failure {
	auth := t.auth
	outcome, err := r.Exporter.Ensure(ctx, p, path)
	switch host := export.HostOf(p, a).NQN; {
	case errors.Is(err, export.ErrGone):
		return fail(v1alpha1.ReasonVolumeNotExported, reconcileutil.OnEvent, err)
	case errors.Is(err, export.ErrNoPortal), errors.Is(err, export.ErrDeviceInUse):
		return fail(v1alpha1.ReasonGrantFailed, reconcileutil.Poll, err)
	case errors.Is(err, export.ErrInvalid), errors.Is(err, export.ErrUnsupported):
		return fail(v1alpha1.ReasonGrantFailed, reconcileutil.Terminal, err)
	case err != nil:
		return fail(v1alpha1.ReasonGrantFailed, reconcileutil.Backoff, err)
	case export.LostWrites(a, t.cache):
		return cacheLost
	case auth.Refused:
		return fail(v1alpha1.ReasonGrantFailed, reconcileutil.Poll, fmt.Errorf("the host must authenticate: %s", auth.Message))
	case !slices.Contains(outcome.Hosts, host), outcome.Keys[host].IsZero() != auth.Secrets.IsZero():
		return fail(v1alpha1.ReasonGrantFailed, reconcileutil.OnEvent, errOutdated)
	}
	if len(outcome.Changes) > 0 {
		log.FromContext(ctx).Info("access changed", "changes", outcome.Changes)
	}
	return nil
}

// refuse says why the attachment cannot be granted as the objects are now. It is
// pure.
func refuse(a *v1alpha1.NVMeVolumeAttachment, p v1alpha1.Slice) *reconcileutil.Failure {
	ref := a.Spec.VolumeRef
	if p == nil {
		return fail(v1alpha1.ReasonVolumeMismatch, reconcileutil.Terminal,
			fmt.Errorf("this node has no %s %s/%s with UID %s", ref.Kind, ref.Namespace, ref.Name, ref.UID))
	}
	if rule := export.Inadmissible(p, a); rule != "" {
		return fail(v1alpha1.ReasonGrantFailed, reconcileutil.Terminal, errors.New(rule))
	}
	if v1alpha1.Deleting(p) {
		return fail(v1alpha1.ReasonVolumeNotExported, reconcileutil.OnEvent, errors.New("the volume is being deleted"))
	}
	if c := meta.FindStatusCondition(p.GetConditions(), v1alpha1.ConditionExported); c == nil {
		return fail(v1alpha1.ReasonVolumeNotExported, reconcileutil.OnEvent, errors.New("the volume was not exported yet"))
	} else if !meta.IsStatusConditionTrue(p.GetConditions(), v1alpha1.ConditionExported) {
		return fail(v1alpha1.ReasonVolumeNotExported, reconcileutil.OnEvent, fmt.Errorf("the volume is not exported: %s", c.Reason))
	}
	return nil
}

// trace records the span of a grant, and of one that the target refused, and counts
// the former.
func (r *Reconciler) trace(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, began time.Time, f *reconcileutil.Failure) {
	w := telemetry.Work{Name: "grant", Object: a, Phase: tracing.Begin, Began: began, Place: r.NodeName}
	switch before := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady); {
	case f == nil && (before == nil || before.Reason != v1alpha1.ReasonGranted):
		metrics.Admitted(a.CreationTimestamp.Time)
		r.Tracer.Did(ctx, w)
	case f != nil && f.Reason == v1alpha1.ReasonGrantFailed:
		w.Err = f
		r.Tracer.Did(ctx, w)
	}
}

func (r *Reconciler) recordEvents(a *v1alpha1.NVMeVolumeAttachment, f *reconcileutil.Failure) {
	before := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAccessReady)
	switch {
	case f == nil && (before == nil || before.Reason != v1alpha1.ReasonGranted):
		r.Recorder.Eventf(a, nil, corev1.EventTypeNormal, v1alpha1.ReasonGranted, "Admit", "Node %s was admitted to the volume", a.Spec.NodeID)
	case f != nil && f.Reason != v1alpha1.ReasonVolumeNotExported && (before == nil || before.Reason != f.Reason):
		r.Recorder.Eventf(a, nil, corev1.EventTypeWarning, f.Reason, "Admit", "Node %s was not admitted: %v", a.Spec.NodeID, f)
	}
}
