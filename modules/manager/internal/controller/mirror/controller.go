package mirror

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/plan"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// Reconciler reconciles VolumeMirrors. All exported fields but Tracer are required.
type Reconciler struct {
	// Client reads from the cache, and Live from the API server.
	Client   client.Client
	Live     client.Reader
	Bindings *binding.Cache
	Capacity Capacity
	Recorder events.EventRecorder
	Tracer   *telemetry.Tracer
	Clock    func() time.Time
	// Namespace has the replicas on drives, and all attachments.
	Namespace     string
	DefaultDomain v1alpha1.DomainName
	// MaxRebuilds is how many rebuilds may involve one node at a time.
	MaxRebuilds int
	// WatchNodes is false if the manager may not read Nodes. Each holder then counts as alive.
	WatchNodes bool

	// slots remembers the rebuilds that run or wait.
	slots slotLedger
	// unfinished lets effects that are tried again stay in the trace of their operation.
	unfinished unfinishedDecisions
}

// decision is a volume whose status was decided, but not necessarily written.
type decision struct {
	volume *view.Volume
	// before is the mirror as it was read.
	before *v1alpha1.VolumeMirror
	result plan.Result
}

func (d *decision) changesStatus() bool {
	return !equality.Semantic.DeepEqual(d.volume.Mirror.Status, d.before.Status)
}

// Reconcile implements reconcile.Reconciler. It decides twice, because the cache is only good for finding out whether
// there is work. An attachment that was created for an outdated status would admit a node that has been fenced.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	name := request.Name
	cached, err := r.decide(ctx, r.Client, name)
	if err != nil {
		return ctrl.Result{}, write.IgnoreLost(err)
	}
	if cached == nil {
		retry, err := r.reconcileWithoutMirror(ctx, name)
		return ctrl.Result{RequeueAfter: retry}, write.IgnoreLost(err)
	}
	r.reporter().reportStaying(ctx, cached.before, cached.volume.Following)
	hasWork := cached.changesStatus() || len(objects.Changes(cached.volume, r.Namespace)) > 0
	if !hasWork {
		return r.finish(cached), nil
	}

	wait, err := r.untilFailoversEnd(ctx, cached.before)
	if wait > 0 || err != nil {
		r.slots.record(cached.before, nil)
		return ctrl.Result{RequeueAfter: wait}, err
	}

	live, err := r.decide(ctx, r.Live, name)
	if err != nil {
		return ctrl.Result{}, write.IgnoreLost(err)
	}
	if live == nil {
		r.slots.forget(name)
		return ctrl.Result{}, nil
	}
	// This patch triggers the next reconcile, which decides again.
	if updated, outdated := objects.InheritSettings(live.before, live.volume.Origin().Object); outdated {
		return ctrl.Result{}, write.IgnoreLost(write.Patch(ctx, r.Client, updated, live.before))
	}
	if err := r.carryOut(telemetry.Log(ctx, live.before), live); err != nil {
		return ctrl.Result{}, write.IgnoreLost(err)
	}
	return r.finish(live), nil
}

// reconcileWithoutMirror handles a name that no mirror has. A volume of that name may need one to migrate.
func (r *Reconciler) reconcileWithoutMirror(ctx context.Context, name string) (retry time.Duration, err error) {
	r.unfinished.finish(name)
	r.slots.forget(name)
	volume, err := findObject(ctx, r.Client, r.Namespace, name, mayGetMirror)
	if err != nil || volume == nil {
		return 0, err
	}
	if err := r.evacuate(ctx, volume); err != nil {
		return 0, err
	}
	return r.followPod(ctx, volume)
}

// decide reads a mirror from the reader and decides on its status. It returns nil if there is no such mirror.
func (r *Reconciler) decide(ctx context.Context, reader client.Reader, name string) (*decision, error) {
	volume, err := r.loader(reader).load(ctx, name)
	if err != nil || volume == nil {
		return nil, err
	}
	before := volume.Mirror.DeepCopy()
	result := plan.Decide(volume, plan.Cluster{
		NewID:       newID,
		RefusesMove: r.follower().refusesMove,
		Rebuilder: func(node string) (*v1alpha1.MirrorHolder, bool) {
			return readRebuilder(ctx, r.Live, volume.Mirror, node)
		},
		HasSlot: func(request plan.SlotRequest) bool { return r.hasSlot(ctx, name, request) },
	})
	return &decision{volume: volume, before: before, result: result}, nil
}

func newID() string {
	return string(uuid.NewUUID())
}

// carryOut writes the decided status, and then makes the objects follow it.
func (r *Reconciler) carryOut(ctx context.Context, d *decision) error {
	m := d.volume.Mirror
	if d.changesStatus() {
		if err := write.Status(ctx, r.Client, m, d.before); err != nil {
			return fmt.Errorf("write the status of VolumeMirror %s: %w", m.Name, err)
		}
		r.reporter().reportConditions(ctx, m, d.before)
		traceEnded(r.Tracer, m, d.before)
	}
	warnErr := r.snapshotWarner().warnReplaced(ctx, d.volume, d.before)
	applyErr := r.applyChanges(ctx, d)
	return errors.Join(warnErr, applyErr)
}

// finish records which slots the volume has or waits for, and returns when to reconcile it again.
func (r *Reconciler) finish(d *decision) ctrl.Result {
	waitsFor := d.result.WaitsFor
	if d.volume.LostHolder != "" {
		waitsFor = nil // An unreachable holder could not use the slot, so no other volume yields to it.
	}
	r.slots.record(d.volume.Mirror, waitsFor)
	return ctrl.Result{RequeueAfter: until(d.result.RequeueAt, d.volume.Now)}
}

// until returns how long it is until a recheck, or zero if there is none.
func until(recheck, now time.Time) time.Duration {
	if recheck.IsZero() {
		return 0
	}
	return recheck.Sub(now)
}
