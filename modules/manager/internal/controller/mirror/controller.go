package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// Reconciler reconciles VolumeMirrors. All fields but Tracer are required.
type Reconciler struct {
	// Client reads from the cache, and Live from the API server.
	Client   client.Client
	Live     client.Reader
	Bindings *binding.Cache
	Recorder events.EventRecorder
	Tracer   *telemetry.Tracer
	Clock    func() time.Time
	// Namespace has the replicas on drives, and all attachments.
	Namespace     string
	DefaultDomain v1alpha1.DomainName
	// MaxRebuilds is how many may involve one node at a time.
	MaxRebuilds int
	// WatchNodes is false if the manager may not read Nodes. Each holder then counts as alive.
	WatchNodes bool
	// started has the rebuildingNodes of each mirror, as last read from the API server or written.
	started map[string][]string
	waiting map[string]slotRequest
	// unfinished lets effects that are tried again stay in the trace of their operation.
	unfinished unfinishedDecisions
}

// Reconcile implements reconcile.Reconciler. The cache only reports whether there is work. An attachment that
// was created for an outdated status would admit a node that has been fenced.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	p, base, err := r.decide(ctx, r.Client, request.Name)
	if err == nil && p == nil {
		r.unfinished.finish(request.Name)
		err = r.evacuate(ctx, request.Name)
	} else if err == nil && (changed(p, base) || len(p.effects(r.Namespace)) > 0) {
		if wait, err := r.untilFailoversEnd(ctx, base); wait > 0 || err != nil {
			r.noteRebuild(request.Name, &plan{VolumeMirror: base})
			return ctrl.Result{RequeueAfter: wait}, err
		}
		if p, base, err = r.decide(ctx, r.Live, request.Name); err == nil && p != nil {
			err = r.carryOut(telemetry.Log(ctx, base), p, base)
		}
	}
	if err != nil {
		return ctrl.Result{}, write.IgnoreLost(err)
	}
	if r.noteRebuild(request.Name, p); p == nil || p.due.IsZero() {
		return ctrl.Result{}, nil
	}
	return ctrl.Result{RequeueAfter: p.due.Sub(p.now)}, nil
}

// decide returns the decided plan, and the mirror as it was read.
func (r *Reconciler) decide(ctx context.Context, reader client.Reader, name string) (*plan, *v1alpha1.VolumeMirror, error) {
	p, err := r.read(ctx, reader, name)
	if p == nil {
		return nil, nil, err
	}
	base := p.DeepCopy()
	p.decide()
	return p, base, nil
}

func changed(p *plan, base *v1alpha1.VolumeMirror) bool {
	return !equality.Semantic.DeepEqual(p.Status, base.Status)
}

func (r *Reconciler) carryOut(ctx context.Context, p *plan, base *v1alpha1.VolumeMirror) error {
	if changed(p, base) {
		if err := write.Status(ctx, r.Client, p.VolumeMirror, base); err != nil {
			return fmt.Errorf("write the status of VolumeMirror %s: %w", p.Name, err)
		}
		r.reportReplication(ctx, p, base)
		r.reportMigration(ctx, p, base)
		r.reportVerification(ctx, p, base)
		r.traceEnded(p, base)
	}
	return errors.Join(r.warnReplaced(ctx, p, base), r.applyEffects(ctx, p, base))
}

// applyEffects tries each effect, also after one has failed.
func (r *Reconciler) applyEffects(ctx context.Context, p *plan, base *v1alpha1.VolumeMirror) error {
	c := r.traced(p, r.unfinished.begin(base))
	var failures []error
	for _, do := range p.effects(r.Namespace) {
		if err := do(ctx, c); err != nil {
			failures = append(failures, err)
		}
	}
	if len(failures) == 0 {
		r.unfinished.finish(p.Name)
	}
	return errors.Join(slices.DeleteFunc(failures, func(err error) bool { return write.IgnoreLost(err) == nil })...)
}
