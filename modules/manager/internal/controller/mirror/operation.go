package mirror

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// maxTracedRebuilds is how many failed rebuilds of a replica share a trace, which would otherwise grow for ever.
// With their pauses they take about an hour.
const maxTracedRebuilds = 32

// operations finds the operation, and so the trace, to which a change of a replica belongs. It goes by the mirror
// before and after a decision, since the decision that ends an operation also removes what the operation has used.
type operations struct {
	volume *view.Volume
	before *v1alpha1.VolumeMirror
}

// unfinishedDecisions has, by name, each mirror as it was before a decision whose effects have not all succeeded.
// If that decision has ended an operation, the status no longer says to which operation the next attempt belongs.
type unfinishedDecisions map[string]*v1alpha1.VolumeMirror

// begin records the mirror as it was before a decision. It returns the mirror as it was before the first unfinished decision.
func (u *unfinishedDecisions) begin(before *v1alpha1.VolumeMirror) *v1alpha1.VolumeMirror {
	if *u == nil {
		*u = unfinishedDecisions{}
	}
	if (*u)[before.Name] == nil {
		(*u)[before.Name] = before
	}
	return (*u)[before.Name]
}

func (u *unfinishedDecisions) finish(name string) { delete(*u, name) }

// workIn returns work in a phase of a mirror.
func workIn(m *v1alpha1.VolumeMirror, phase tracing.Phase) telemetry.Work {
	return telemetry.Work{Object: m, Phase: phase, Volume: m.Name}
}

// ofAttach returns the operation that creates the attachment of a replica.
func (o operations) ofAttach(r view.Replica) telemetry.Work {
	m := o.volume.Mirror
	if o.volume.Published() && r.Current() {
		return workIn(m, tracing.Attach(m.Status.Holder.ID))
	}
	return o.ofReplica(r)
}

// ofDetach returns the operation that deletes the attachment of a replica.
func (o operations) ofDetach(r view.Replica) telemetry.Work {
	m := o.volume.Mirror
	for _, holder := range []*v1alpha1.MirrorHolder{m.Status.Holder, o.before.Status.Holder} {
		if holder != nil && holder.Releasing {
			return workIn(m, tracing.Detach(holder.ID))
		}
	}
	return o.ofReplica(r)
}

// ofExpansion returns the operation that gives the replicas this size.
func (o operations) ofExpansion(size int64) telemetry.Work {
	return workIn(o.volume.Mirror, tracing.Resize(size))
}

// ofReplica returns the operation that creates, rebuilds or deletes a replica.
func (o operations) ofReplica(r view.Replica) telemetry.Work {
	if o.volume.Deleting() {
		return workIn(o.volume.Mirror, tracing.End)
	}
	w := o.causeOf(r)
	w.Late = r.Status.FailedRebuilds > maxTracedRebuilds
	return w
}

// causeOf returns the operation for which a replica is changed, in a volume that is not being deleted.
func (o operations) causeOf(r view.Replica) telemetry.Work {
	m := o.volume.Mirror
	degraded := cmp.Or(degradation(m), degradation(o.before))
	migrating := cmp.Or(migration(m), migration(o.before))
	provisioning := o.wasCreating() && degraded == nil
	was := cmp.Or(o.before.Status.Replica(r.Status.Name), r.Status)
	migrates := degraded == nil || was.Replaces != "" || !r.MayStay()
	switch {
	case provisioning, r.IsSeed():
		return workIn(m, tracing.Begin)
	case r.IsCloneTarget():
		return workIn(r.Facts().Clone, tracing.Begin)
	case migrating != nil && migrates:
		return workIn(m, phaseOf(migrating))
	case degraded != nil:
		return workIn(m, phaseOf(degraded))
	}
	if clone, found := o.clone(); found {
		// The source of a clone is attached for the copy.
		return workIn(clone, tracing.Begin)
	}
	// The spec asks for a verification, or for fewer replicas.
	return workIn(m, tracing.Phase(fmt.Sprint("generation ", m.Generation)))
}

// wasCreating reports whether the volume was being created or filled before the decision.
func (o operations) wasCreating() bool {
	isNew := !v1alpha1.MayHoldData(o.before) && o.volume.Mirror.Spec.Origin == ""
	return isNew || model.Of(o.before).Filling()
}

// clone returns the clone whose first replica the volume lists, or listed before the decision.
func (o operations) clone() (clone *v1alpha1.VolumeMirror, found bool) {
	for _, r := range slices.Concat(o.volume.Mirror.Status.Replicas, o.before.Status.Replicas) {
		if f := o.volume.Facts[r.Name]; f.Clone != nil {
			return f.Clone, true
		}
	}
	return nil, false
}

// degradation returns the condition Replicated while it is False, or nil.
func degradation(m *v1alpha1.VolumeMirror) *metav1.Condition {
	return conditionWith(m, v1alpha1.ConditionReplicated, metav1.ConditionFalse)
}

// migration returns the condition Migrating while it is True, or nil.
func migration(m *v1alpha1.VolumeMirror) *metav1.Condition {
	return conditionWith(m, v1alpha1.ConditionMigrating, metav1.ConditionTrue)
}

func conditionWith(m *v1alpha1.VolumeMirror, conditionType string, status metav1.ConditionStatus) *metav1.Condition {
	if c := meta.FindStatusCondition(m.Status.Conditions, conditionType); c != nil && c.Status == status {
		return c
	}
	return nil
}

// phaseOf returns a phase that lasts for as long as a condition keeps its status.
func phaseOf(c *metav1.Condition) tracing.Phase {
	return tracing.Phase(fmt.Sprint(c.Type, " ", c.LastTransitionTime.Unix()))
}
