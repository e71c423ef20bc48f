package mirror

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// The steps of a failover or switchover, and those of a rebuild.
const (
	stepChoose = "choose the replicas"
	stepRecord = "record the stale replicas"
	stepSwitch = "switch the I/O"

	stepConnect = "connect"
	stepCopy    = "copy"
)

var errInterrupted = errors.New("the rebuild was interrupted")

// spans are the notes from which a volume's spans are made afterwards. Without a Tracer there are none.
type spans struct {
	// locked is when the volume's lock was taken.
	locked time.Time
	// failover and rebuild are nil unless one is under way. joiner is the attachment ID of that rebuild.
	failover, rebuild *telemetry.Work
	joiner            string
}

// traced runs do, and then makes the spans of what has ended. The caller has the volume's lock.
func (v *volume) traced(do func(*volume) error) error {
	if v.Tracer == nil {
		return do(v)
	}
	v.spans.locked = time.Now()
	err := do(v)
	if w := v.spans.failover; w != nil {
		w.Err, v.spans.failover = cmp.Or(w.Err, err), nil
		v.Tracer.Did(*w)
	}
	switch s := v.state.Load(); {
	case s != nil && slices.ContainsFunc(s.Members, func(leg Leg) bool { return leg.AttachmentID == v.spans.joiner }):
		v.traceRebuildEnd(nil) // the answer to its promotion was lost
	case s == nil || s.Joining == nil:
		v.traceRebuildEnd(errInterrupted)
	}
	return err
}

// traceRecord runs the write that records replicas as stale. Of those, given were current until now.
func (v *volume) traceRecord(o *v1alpha1.VolumeMirror, given []*v1alpha1.Replica, write func() error) error {
	if v.Tracer == nil {
		return write()
	}
	w, recording := v.describeLoss(o, given), time.Now()
	var failure string
	if j := v.state.Load().Joining; j != nil {
		if r := o.Status.Replica(j.Name); r != nil && r.State == v1alpha1.ReplicaStale {
			failure = r.Message
		}
	}
	err := write()
	if err == nil && failure != "" {
		v.traceRebuildEnd(errors.New(failure))
	}
	if w != nil {
		w.Steps, w.Err = []telemetry.Step{{Name: stepChoose, Began: v.spans.locked}, {Name: stepRecord, Began: recording}}, err
		if v.spans.failover = w; err == nil {
			w.Steps = append(w.Steps, telemetry.Step{Name: stepSwitch, Began: time.Now()})
		}
	}
	return err
}

// describeLoss is a failover, or a switchover if the replicas only leave. That belongs to the migration or clone for
// which one was copied, and is nil if there is none.
func (v *volume) describeLoss(o *v1alpha1.VolumeMirror, given []*v1alpha1.Replica) *telemetry.Work {
	w := &telemetry.Work{Name: "switchover", Volume: v.Name, Cause: tracing.Traceparent(o)}
	for _, r := range given {
		w.Changes = append(w.Changes, "replica "+r.Name+": "+r.Message)
	}
	if slices.ContainsFunc(given, func(r *v1alpha1.Replica) bool { return !r.Leaving }) {
		w.Name = "failover"
		return w
	}
	for _, leg := range v.state.Load().active() {
		copied := cmp.Or(o.Status.Replica(leg.Name), &v1alpha1.Replica{})
		if slices.ContainsFunc(given, func(r *v1alpha1.Replica) bool { return r.Name == copied.Replaces || r == copied && r.Guest }) {
			w.Parent = leg.Traceparent
			return w
		}
	}
	return nil
}

// traceRebuild notes the step that a rebuild has reached. Another plugin may have begun it.
func (v *volume) traceRebuild(o *v1alpha1.VolumeMirror, j *joining) {
	if v.Tracer == nil {
		return
	}
	if v.spans.rebuild == nil || v.spans.joiner != j.AttachmentID {
		v.traceRebuildEnd(errInterrupted)
		v.spans.joiner, v.spans.rebuild = j.AttachmentID, &telemetry.Work{
			Name: "rebuild", Parent: j.Traceparent, Cause: tracing.Traceparent(o), Volume: v.Name, Changes: []string{"replica " + j.Name + " on node " + j.Node},
		}
	}
	w, step := v.spans.rebuild, stepConnect
	if j.Connected {
		step = stepCopy
	}
	if len(w.Steps) == 0 || w.Steps[len(w.Steps)-1].Name != step {
		w.Steps = append(w.Steps, telemetry.Step{Name: step, Began: time.Now()})
	}
}

// traceRebuildEnd makes the span of the rebuild that is under way, if there is one.
func (v *volume) traceRebuildEnd(err error) {
	if w := v.spans.rebuild; w != nil {
		w.Err, v.spans.rebuild = err, nil
		v.Tracer.Did(*w)
	}
}
