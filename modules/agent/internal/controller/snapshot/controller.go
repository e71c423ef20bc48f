package snapshot

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Reconciler reconciles the Snapshots of one node. All fields but Tracer are required.
type Reconciler struct {
	// Client reads from a cache that holds only this node's objects, with objects.Indexes.
	Client   client.Client
	Recorder events.EventRecorder
	NodeName string
	Drivers  storage.Registry
	// Delay is the interval of reconcileutil.Poll.
	Delay  func() time.Duration
	Tracer *telemetry.Tracer

	writer reconcileutil.Writer[*v1alpha1.Snapshot]
	// groups has a lock for each group's ID, so that no member is cleaned up while another takes it.
	groups lock.Locks
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	s, found, err := r.writer.Get(ctx, r.Client, req.NamespacedName, &v1alpha1.Snapshot{})
	if !found || s.Spec.NodeName != r.NodeName {
		return reconcile.Result{}, err
	}
	if s.Spec.Group != nil && !s.Spec.Group.Frozen {
		unlock, err := r.groups.Lock(ctx, s.Spec.Group.ID)
		if err != nil {
			return reconcile.Result{}, err
		}
		defer unlock()
		// Another member may have written its status meanwhile.
		uid := s.UID
		if s, found, err = r.writer.Get(ctx, r.Client, req.NamespacedName, &v1alpha1.Snapshot{}); !found || s.UID != uid {
			return reconcile.Result{}, err
		}
	}
	return reconcileutil.RequeueOnConflict(r.reconcile(telemetry.Log(r.Tracer.Collect(ctx), s, "uid", s.UID, "volume", s.Spec.Source.Name), s))
}

func (r *Reconciler) reconcile(ctx context.Context, s *v1alpha1.Snapshot) (_ reconcile.Result, err error) {
	held := controllerutil.ContainsFinalizer(s, v1alpha1.SliceFinalizer)
	switch {
	case v1alpha1.Deleting(s) && !held:
		return reconcile.Result{}, nil
	case v1alpha1.Deleting(s):
		f := reconcileutil.Classify(r.delete(ctx, s), v1alpha1.ConditionReadyToUse, v1alpha1.ReasonDeleting, deleteRules...)
		if f == nil {
			return reconcile.Result{}, r.writer.RemoveFinalizer(ctx, r.Client, s, v1alpha1.SliceFinalizer)
		}
		return r.fail(ctx, s, f)
	case s.Status.BackendGUID != "":
		changed := s.DeepCopy()
		changed.Status.SizeText = capacity.Text(s.Status.Size)
		reconcileutil.SetRetained(s, &changed.Status.Conditions)
		reconcileutil.ReportRetained(r.Recorder, s, s.Status.Conditions)
		return reconcile.Result{}, r.writer.PatchStatus(ctx, r.Client, s, changed)
	case !held:
		// Nothing is created for an object that could disappear without a cleanup.
		if s, err = r.writer.AddFinalizer(ctx, r.Client, s, v1alpha1.SliceFinalizer); err != nil {
			return reconcile.Result{}, err
		}
	}
	members, err := r.create(ctx, s)
	if err != nil {
		return r.fail(ctx, s, reconcileutil.Classify(err, v1alpha1.ConditionReadyToUse, v1alpha1.ReasonSnapshotFailed, createRules...))
	}
	for _, m := range members {
		if m.object.Status.BackendGUID != "" {
			continue
		}
		if err := r.writer.PatchStatus(ctx, r.Client, m.object, m.ready()); err != nil {
			return reconcile.Result{}, err
		}
		if !v1alpha1.Restored(s) {
			r.Recorder.Eventf(m.object, nil, corev1.EventTypeNormal, v1alpha1.ReasonSnapshotTaken, "Take", "Snapshot %s was taken by node %s", m.taken.Name, r.NodeName)
		}
	}
	return reconcile.Result{}, nil
}

func (r *Reconciler) fail(ctx context.Context, s *v1alpha1.Snapshot, f *reconcileutil.Failure) (reconcile.Result, error) {
	if err := r.writer.PatchStatus(ctx, r.Client, s, notReady(s, f)); err != nil {
		return reconcile.Result{}, err
	}
	return reconcileutil.Result(f, r.Delay)
}
