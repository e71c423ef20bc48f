package volume

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/telemetry"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// targetTimeout bounds a call of a driver that moves no data.
	targetTimeout = 30 * time.Second
	// driverTimeout bounds one call of a driver. It is long because SPDK zeroes a whole store or
	// logical volume in one call.
	driverTimeout = 2 * time.Hour
)

// Config is what a Reconciler needs. All fields but Restored and Tracer are required.
type Config struct {
	// Client reads from a cache that holds only this node's objects, with objects.Indexes.
	Client   client.Client
	Recorder events.EventRecorder
	NodeName string
	Drivers  storage.Registry
	Exporter *export.Exporter
	Samples  Samples
	// Started opens when every volume was reconciled once.
	Started *Gate
	// Restored is closed when export.Restore has finished; nothing is reconciled before.
	Restored <-chan struct{}
	// Delay is the interval of reconcileutil.Poll.
	Delay  func() time.Duration
	Tracer *telemetry.Tracer
}

// Reconciler reconciles the volumes of one node.
type Reconciler struct {
	Config
	kinds  map[v1alpha1.VolumeKind]kind
	writer reconcileutil.Writer[v1alpha1.Slice]
}

// New returns a Reconciler.
func New(c Config) (*Reconciler, error) {
	if c.Client == nil || c.Recorder == nil || c.NodeName == "" || c.Drivers == nil || c.Exporter == nil || c.Samples == nil || c.Started == nil || c.Delay == nil {
		return nil, errors.New("volume reconciler: client, recorder, node name, drivers, exporter, samples, gate and delay must all be set")
	}
	r := &Reconciler{Config: c}
	r.kinds = map[v1alpha1.VolumeKind]kind{
		v1alpha1.KindNVMePartition: &onDrive{Reconciler: r, locks: lock.New("drive")},
		v1alpha1.KindVolume:        &onPool{r},
	}
	return r, nil
}

// Latest returns the volume as this Reconciler wrote it last, if that is newer than the cached one.
func (r *Reconciler) Latest(cached v1alpha1.Slice) v1alpha1.Slice { return r.writer.Latest(cached) }

// Reconcile implements reconcile.Reconciler. Of the two kinds, only NVMePartitions have a namespace.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	if err := export.Await(ctx, r.Restored); err != nil {
		return reconcile.Result{}, err
	}
	defer func() {
		if ctx.Err() == nil {
			r.Started.Done(req.NamespacedName)
		}
	}()
	name := v1alpha1.KindVolume
	if req.Namespace != "" {
		name = v1alpha1.KindNVMePartition
	}
	v, found, err := r.writer.Get(ctx, r.Client, req.NamespacedName, v1alpha1.NewSlice(name))
	if !found || v.GetTargetNode() != r.NodeName {
		return reconcile.Result{}, err
	}
	s := &scope{volume: v, kind: r.kinds[name]}
	at := model.StorageOf(v)
	return reconcileutil.RequeueOnConflict(r.reconcile(telemetry.Log(r.Tracer.Collect(ctx), v, "uid", v.GetUID(), at.Noun(), at.ID()), s))
}

func (r *Reconciler) reconcile(ctx context.Context, s *scope) (_ reconcile.Result, err error) {
	held := controllerutil.ContainsFinalizer(s.volume, v1alpha1.SliceFinalizer)
	switch {
	case v1alpha1.Deleting(s.volume) && !held:
		return reconcile.Result{}, nil
	case v1alpha1.Moving(s.volume):
		return r.suspend(ctx, s)
	case v1alpha1.Deleting(s.volume):
		return r.delete(ctx, s)
	case !held:
		// Nothing is created for an object that could disappear without a cleanup.
		if s.volume, err = r.writer.AddFinalizer(ctx, r.Client, s.volume, v1alpha1.SliceFinalizer); err != nil {
			return reconcile.Result{}, err
		}
	}
	s.failure = run(ctx, s, r.supported, r.identified, s.kind.authorize, r.ensureDevice, r.countSnapshots, r.export, r.expand, r.modify)
	if err := r.writer.PatchStatus(ctx, r.Client, s.volume, withStatus(s)); err != nil {
		return reconcile.Result{}, err
	}
	r.recordEvents(ctx, s)
	return reconcileutil.Result(s.firstFailure(), r.Delay)
}

func (r *Reconciler) delete(ctx context.Context, s *scope) (reconcile.Result, error) {
	if s.failure = r.teardown(ctx, s); s.failure != nil {
		if err := r.writer.PatchStatus(ctx, r.Client, s.volume, withDeletionStatus(s)); err != nil {
			return reconcile.Result{}, err
		}
		return reconcileutil.Result(s.failure, r.Delay)
	}
	if err := s.kind.release(ctx, s.volume); err != nil {
		return reconcile.Result{}, err
	}
	if err := r.Exporter.History.Forget(v1alpha1.OriginalUID(s.volume)); err != nil {
		log.FromContext(ctx).Error(err, "the history of a deleted volume stays")
	}
	r.Recorder.Eventf(s.volume, nil, corev1.EventTypeNormal, "Deleted", "Delete", "Volume was deleted on node %s", r.NodeName)
	return reconcile.Result{}, nil
}
