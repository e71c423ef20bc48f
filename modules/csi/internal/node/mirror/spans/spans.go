// Package spans makes the spans of one volume's failovers and rebuilds. It takes notes while they happen, and makes
// each span when its work has ended.
package spans

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// The steps of a failover or a switchover.
const (
	StepChoose = "choose the replicas"
	StepRecord = "record the stale replicas"
	StepSwitch = "switch the I/O"
)

// The steps of a rebuild.
const (
	StepConnect = "connect"
	StepCopy    = "copy"
)

var errInterrupted = errors.New("the rebuild was interrupted")

// Notes are those of one volume. The caller of each method holds the volume's lock. Without a Tracer, nothing is noted.
type Notes struct {
	Tracer *telemetry.Tracer
	Volume string

	// began is when the volume's lock was taken.
	began time.Time
	// failover and rebuild are nil unless one is under way.
	failover, rebuild *telemetry.Work
	// joiner is the attachment ID of the replica that is being rebuilt.
	joiner string
}

// Begin is called when the volume's lock has been taken.
func (n *Notes) Begin() {
	if n.Tracer != nil {
		n.began = time.Now()
	}
}

// End makes the spans of what has ended while the lock was held. It gets the state, which may be nil, and the result of that work.
func (n *Notes) End(s *record.State, err error) {
	if w := n.failover; w != nil {
		n.failover = nil
		w.Err = cmp.Or(w.Err, err)
		n.Tracer.Did(*w)
	}
	isJoiner := func(leg record.Leg) bool { return leg.AttachmentID == n.joiner }
	switch {
	case s != nil && slices.ContainsFunc(s.Members, isJoiner):
		n.EndRebuild(nil) // the answer to its promotion was lost
	case s == nil || s.Joining == nil:
		n.EndRebuild(errInterrupted)
	}
}

// RecordStale calls write, which records replicas as Stale in o. givenUp are those of them that were Current until now.
func (n *Notes) RecordStale(s *record.State, o *v1alpha1.VolumeMirror, givenUp []*v1alpha1.Replica, write func() error) error {
	if n.Tracer == nil {
		return write()
	}
	// The write replaces the content of o, so this comes first.
	loss, rebuildFailure := n.describeLoss(s, o, givenUp), rebuildFailureOf(s, o)
	recording := time.Now()
	err := write()
	if err == nil && rebuildFailure != nil {
		n.EndRebuild(rebuildFailure)
	}
	if loss == nil {
		return err
	}
	loss.Err = err
	loss.Steps = []telemetry.Step{{Name: StepChoose, Began: n.began}, {Name: StepRecord, Began: recording}}
	if err == nil {
		loss.Steps = append(loss.Steps, telemetry.Step{Name: StepSwitch, Began: time.Now()})
	}
	n.failover = loss
	return err
}

// rebuildFailureOf returns why o records the joining replica as Stale again, or nil.
func rebuildFailureOf(s *record.State, o *v1alpha1.VolumeMirror) error {
	if s.Joining == nil {
		return nil
	}
	r := o.Status.Replica(s.Joining.Name)
	if r == nil || r.State != v1alpha1.ReplicaStale || r.Message == "" {
		return nil
	}
	return errors.New(r.Message)
}

// describeLoss returns a failover, or a switchover if the replicas only leave. A switchover belongs to the migration or
// the clone for which a replica was copied. Without such a replica the result is nil.
func (n *Notes) describeLoss(s *record.State, o *v1alpha1.VolumeMirror, givenUp []*v1alpha1.Replica) *telemetry.Work {
	w := &telemetry.Work{Name: "switchover", Volume: n.Volume, Cause: tracing.Traceparent(o)}
	for _, r := range givenUp {
		w.Changes = append(w.Changes, "replica "+r.Name+": "+r.Message)
	}
	if slices.ContainsFunc(givenUp, func(r *v1alpha1.Replica) bool { return !r.Leaving }) {
		w.Name = "failover"
		return w
	}
	for _, leg := range s.Active() {
		copied := cmp.Or(o.Status.Replica(leg.Name), &v1alpha1.Replica{})
		endsThatCopy := func(r *v1alpha1.Replica) bool { return r.Name == copied.Replaces || r == copied && r.Guest }
		if slices.ContainsFunc(givenUp, endsThatCopy) {
			w.Parent = leg.Traceparent
			return w
		}
	}
	return nil
}

// Rebuild notes the step that a rebuild has reached. Another plugin may have begun the rebuild.
func (n *Notes) Rebuild(o *v1alpha1.VolumeMirror, j *record.Joining) {
	if n.Tracer == nil {
		return
	}
	if n.rebuild == nil || n.joiner != j.AttachmentID {
		n.EndRebuild(errInterrupted)
		n.joiner = j.AttachmentID
		n.rebuild = &telemetry.Work{
			Name: "rebuild", Parent: j.Traceparent, Cause: tracing.Traceparent(o), Volume: n.Volume,
			Changes: []string{"replica " + j.Name + " on node " + j.Node},
		}
	}
	step := StepConnect
	if j.Connected {
		step = StepCopy
	}
	if steps := n.rebuild.Steps; len(steps) == 0 || steps[len(steps)-1].Name != step {
		n.rebuild.Steps = append(steps, telemetry.Step{Name: step, Began: time.Now()})
	}
}

// EndRebuild makes the span of the rebuild that is under way, if there is one.
func (n *Notes) EndRebuild(err error) {
	if w := n.rebuild; w != nil {
		n.rebuild = nil
		w.Err = err
		n.Tracer.Did(*w)
	}
}
