// Package placement writes into each new volume where the ledger has reserved capacity for it, or why
// nothing can hold it.
package placement

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/lag"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
	"github.com/distort-io/distort/modules/manager/internal/telemetry/metrics"
)

// How long a change of the inventory may wait for others before the partitions
// that found no drive are reconciled again: for a new decision, and for a new
// reason.
const (
	retryDelay  = 100 * time.Millisecond
	reasonDelay = 2 * time.Second
)

// Reconciler places the objects of one kind, NVMePartitions or Volumes: one write
// when it succeeds, one when it first fails or fails for another reason, none
// otherwise.
type Reconciler struct {
	// Kind of the objects.
	Kind v1alpha1.VolumeKind
	// Client reads from the cache.
	Client client.Client
	// Live reads from the API server, which may know a snapshot that the cache does not
	// know yet.
	Live client.Reader
	// Ledger decides.
	Ledger *ledger.Ledger
	// Recorder of events.
	Recorder events.EventRecorder
	// Tracer makes spans of what was done; nil makes none.
	Tracer *telemetry.Tracer

	lag lag.Tracker
	// began is when the partitions were decided for whose reservation is on the way.
	began sync.Map
}

// workers is how many objects are written at once. The decisions are made one
// by one in the Ledger.
const workers = 4

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	unplaced := predicate.NewPredicateFuncs(func(o client.Object) bool {
		s, ok := o.(v1alpha1.Slice)
		return ok && s.GetTargetNode() == ""
	})
	now := func(c ledger.Change) []reconcile.Request { return r.requests(c.Decide) }
	waitingIf := func(matters func(ledger.Change) bool) func(ledger.Change) []reconcile.Request {
		return func(c ledger.Change) []reconcile.Request {
			if !matters(c) {
				return nil
			}
			return r.requests(r.Ledger.Waiting())
		}
	}
	room := waitingIf(func(c ledger.Change) bool { return c.Room })
	reasons := waitingIf(func(c ledger.Change) bool { return c.Reasons })
	name, b := "placement", ctrl.NewControllerManagedBy(mgr)
	if r.Kind == v1alpha1.KindVolume {
		name = "pool-placement"
		b.Watches(&v1alpha1.Snapshot{}, handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []reconcile.Request {
			return r.requests(r.Ledger.Waiting())
		}), builder.WithPredicates(taken()))
	}
	return b.Named(name).
		For(v1alpha1.NewSlice(r.Kind), builder.WithPredicates(unplaced)).
		WatchesRawSource(ledger.Source(r.Ledger, now, 0)).
		WatchesRawSource(ledger.Source(r.Ledger, room, retryDelay)).
		WatchesRawSource(ledger.Source(r.Ledger, reasons, reasonDelay)).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
}

// requests are those for the volumes of the reconciler's kind.
func (r *Reconciler) requests(volumes []v1alpha1.VolumeReference) (all []reconcile.Request) {
	for _, ref := range volumes {
		if ref.Kind == r.Kind {
			all = append(all, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}})
		}
	}
	return all
}

// Reconcile places one object.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	p := v1alpha1.NewSlice(r.Kind)
	if err := r.Client.Get(ctx, request.NamespacedName, p); err != nil {
		r.began.Delete(request.NamespacedName)
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	ctx = telemetry.Log(ctx, p)
	switch {
	case p.GetTargetNode() != "":
		r.began.Delete(request.NamespacedName)
		return reconcile.Result{}, nil
	case r.lag.Lags(p):
		return reconcile.Result{}, nil
	case p.GetDeletionTimestamp() != nil:
		return reconcile.Result{}, r.release(ctx, p)
	}
	began, _ := r.began.LoadOrStore(request.NamespacedName, time.Now())
	snapshot, err := r.snapshot(ctx, p.GetSource().Snapshot)
	if err != nil {
		return reconcile.Result{}, err
	}
	switch attempt := r.Ledger.Place(p, snapshot); {
	case attempt.Placement != nil:
		r.began.Delete(request.NamespacedName)
		return reconcile.Result{}, r.place(ctx, p, attempt.Placement, began.(time.Time))
	case attempt.Refusal != "":
		r.began.Delete(request.NamespacedName)
		return reconcile.Result{}, r.refuse(ctx, p, attempt.Refusal, began.(time.Time))
	}
	return reconcile.Result{}, nil
}

// taken lets through that a snapshot has a pool now.
func taken() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			return e.ObjectOld.(*v1alpha1.Snapshot).Status.PoolGUID != e.ObjectNew.(*v1alpha1.Snapshot).Status.PoolGUID
		},
		DeleteFunc: func(event.DeleteEvent) bool { return false },
	}
}

// snapshot reads the one that a volume is made of; nil when there is none.
func (r *Reconciler) snapshot(ctx context.Context, of *v1alpha1.SnapshotReference) (*v1alpha1.Snapshot, error) {
	if of == nil {
		return nil, nil
	}
	var found *v1alpha1.Snapshot
	for _, reader := range []client.Reader{r.Client, r.Live} {
		s := &v1alpha1.Snapshot{}
		switch err := reader.Get(ctx, client.ObjectKey{Name: of.Name}, s); {
		case apierrors.IsNotFound(err):
			continue
		case err != nil:
			return nil, fmt.Errorf("read Snapshot %s: %w", of.Name, err)
		}
		found = s
		if v1alpha1.OriginalUID(s) == of.UID && s.Status.BackendGUID != "" {
			break
		}
	}
	return found, nil
}

// copyOf copies an object of either kind.
func copyOf(s v1alpha1.Slice) v1alpha1.Slice { return s.DeepCopyObject().(v1alpha1.Slice) }

// release drops the finalizer of a deleted object that was never placed, and
// so has nothing anywhere. The optimistic lock refuses it when a placement
// landed meanwhile.
func (r *Reconciler) release(ctx context.Context, p v1alpha1.Slice) error {
	base := copyOf(p)
	if !controllerutil.RemoveFinalizer(p, v1alpha1.SliceFinalizer) {
		return nil
	}
	if err := write.Patch(ctx, r.Client, p, base); write.IgnoreLost(err) != nil {
		return fmt.Errorf("drop the finalizer of unplaced %s %s: %w", r.Kind, client.ObjectKeyFromObject(p), err)
	}
	return nil
}

// place writes a placement that is reserved in one patch.
func (r *Reconciler) place(ctx context.Context, p v1alpha1.Slice, placement *ledger.Placement, began time.Time) error {
	base := copyOf(p)
	where := placement.Medium()
	placement.Apply(p)
	v1alpha1.SetHandle(p, v1alpha1.HandleOf(p))
	// One empty entry ends the API server's record of who owns which field. Nobody applies to
	// these objects, and it would be two fifths of each in etcd and in every watch.
	p.SetManagedFields([]metav1.ManagedFieldsEntry{{}})
	work := telemetry.Work{Name: "place", Object: base, Phase: tracing.Begin, Began: began, Place: placement.Node + ", " + where}
	failed := func(err error) error {
		work.Err = err
		r.Tracer.Did(work)
		return fmt.Errorf("place %s %s on %s: %w", r.Kind, client.ObjectKeyFromObject(p), where, err)
	}
	switch err := write.Patch(ctx, r.Client, p, base); {
	case err == nil:
		r.Ledger.Sent(p.GetUID(), base.GetResourceVersion())
	case apierrors.IsInvalid(err):
		return reconcile.TerminalError(failed(err))
	case write.IgnoreLost(err) == nil:
		// Something else wrote the object, or this placement landed before and
		// its answer was lost. Either way the watch brings a later state.
		return nil
	default:
		return failed(err)
	}
	r.Tracer.Did(work)
	metrics.Placed(began)
	log.FromContext(ctx).Info("volume placed", "node", placement.Node, "serial", placement.Serial, "pool", placement.Pool)
	if meta.IsStatusConditionFalse(base.GetConditions(), v1alpha1.ConditionPlaced) {
		r.Recorder.Eventf(p, nil, corev1.EventTypeNormal, v1alpha1.ReasonPlaced, "Place", "Placed on %s of node %s", where, placement.Node)
	}
	return nil
}

// refuse says why the object is not placed, when that changed.
func (r *Reconciler) refuse(ctx context.Context, p v1alpha1.Slice, why string, began time.Time) error {
	base := copyOf(p)
	conditions := p.GetConditions()
	changed := meta.SetStatusCondition(&conditions, metav1.Condition{
		Type: v1alpha1.ConditionPlaced, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNoCandidate,
		Message: tracing.Note(p, tracing.Begin, why), ObservedGeneration: p.GetGeneration(),
	})
	if !changed {
		return nil
	}
	p.SetConditions(conditions)
	if err := write.Status(ctx, r.Client, p, base); err != nil {
		if write.IgnoreLost(err) == nil {
			return nil
		}
		return fmt.Errorf("update condition Placed of %s %s: %w", r.Kind, client.ObjectKeyFromObject(p), err)
	}
	r.lag.Replaced(p, base.GetResourceVersion())
	metrics.Refused()
	r.Tracer.Did(telemetry.Work{Name: "place", Object: p, Phase: tracing.Begin, Began: began, Err: errors.New(why)})
	log.FromContext(ctx).Info("found no place", "reason", why)
	r.Recorder.Eventf(p, nil, corev1.EventTypeWarning, v1alpha1.ReasonNoCandidate, "Place", "%s", why)
	return nil
}
