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
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// maxTracedRebuilds is how many failed rebuilds of a replica share a trace, which would otherwise grow for ever.
// With their pauses they take about an hour.
const maxTracedRebuilds = 32

// operations finds the operation, and so the trace, to which a change of a replica belongs. It goes by the mirror
// before and after a decision, since the decision that ends an operation also removes what that has used.
type operations struct {
	*plan
	base *v1alpha1.VolumeMirror
}

// unfinishedDecisions has, by name, each mirror as it was before a decision whose effects have not all succeeded.
// If that decision has ended an operation, the status no longer says to which one the next attempt belongs.
type unfinishedDecisions map[string]*v1alpha1.VolumeMirror

// begin notes a decision about base. It returns the mirror as it was before the first unfinished decision.
func (u *unfinishedDecisions) begin(base *v1alpha1.VolumeMirror) *v1alpha1.VolumeMirror {
	if *u == nil {
		*u = unfinishedDecisions{}
	}
	if (*u)[base.Name] == nil {
		(*u)[base.Name] = base
	}
	return (*u)[base.Name]
}

func (u *unfinishedDecisions) finish(name string) { delete(*u, name) }

// in is work in a phase of a mirror.
func in(m *v1alpha1.VolumeMirror, phase tracing.Phase) telemetry.Work {
	return telemetry.Work{Object: m, Phase: phase, Volume: m.Name}
}

// ofAttach is the operation that creates the attachment of a replica.
func (o operations) ofAttach(r *v1alpha1.Replica) telemetry.Work {
	if o.published() && r.State == v1alpha1.ReplicaCurrent {
		return in(o.VolumeMirror, tracing.Attach(o.Status.Holder.ID))
	}
	return o.ofReplica(r)
}

// ofDetach is the operation that deletes it.
func (o operations) ofDetach(r *v1alpha1.Replica) telemetry.Work {
	for _, h := range []*v1alpha1.MirrorHolder{o.Status.Holder, o.base.Status.Holder} {
		if h != nil && h.Releasing {
			return in(o.VolumeMirror, tracing.Detach(h.ID))
		}
	}
	return o.ofReplica(r)
}

// ofExpansion is the operation that gives the replicas this size.
func (o operations) ofExpansion(size int64) telemetry.Work {
	return in(o.VolumeMirror, tracing.Resize(size))
}

// ofReplica is the operation that creates, rebuilds or deletes a replica.
func (o operations) ofReplica(r *v1alpha1.Replica) telemetry.Work {
	was := cmp.Or(o.base.Status.Replica(r.Name), r)
	degraded, migrating := cmp.Or(degradation(o.VolumeMirror), degradation(o.base)), cmp.Or(migration(o.VolumeMirror), migration(o.base))
	creating := !v1alpha1.MayHoldData(o.base) && o.Spec.Origin == "" || model.Of(o.base).Filling()
	listed := slices.Concat(o.Status.Replicas, o.base.Status.Replicas)
	guest := slices.IndexFunc(listed, func(r v1alpha1.Replica) bool { return o.isGuest(r.Name) })
	var w telemetry.Work
	switch {
	case v1alpha1.Deleting(o):
		w = in(o.VolumeMirror, tracing.End)
	case creating && degraded == nil, o.isSeed(r.Name):
		w = in(o.VolumeMirror, tracing.Begin)
	case o.isGuest(r.Name):
		w = in(o.facts[r.Name].clone, tracing.Begin)
	case migrating != nil && (degraded == nil || was.Replaces != "" || o.misplaced(r) != ""):
		w = in(o.VolumeMirror, phaseOf(migrating))
	case degraded != nil:
		w = in(o.VolumeMirror, phaseOf(degraded))
	case guest >= 0: // the source of a clone is attached for the copy
		w = in(o.facts[listed[guest].Name].clone, tracing.Begin)
	default: // the spec asks for a verification, or for fewer replicas
		w = in(o.VolumeMirror, tracing.Phase(fmt.Sprint("generation ", o.Generation)))
	}
	w.Late = r.FailedRebuilds > maxTracedRebuilds && !v1alpha1.Deleting(o)
	return w
}

// degradation is the condition Replicated while it is False, or nil.
func degradation(m *v1alpha1.VolumeMirror) *metav1.Condition {
	return conditionWith(m, v1alpha1.ConditionReplicated, metav1.ConditionFalse)
}

// migration is the condition Migrating while it is True, or nil.
func migration(m *v1alpha1.VolumeMirror) *metav1.Condition {
	return conditionWith(m, v1alpha1.ConditionMigrating, metav1.ConditionTrue)
}

func conditionWith(m *v1alpha1.VolumeMirror, kind string, status metav1.ConditionStatus) *metav1.Condition {
	if c := meta.FindStatusCondition(m.Status.Conditions, kind); c != nil && c.Status == status {
		return c
	}
	return nil
}

// phaseOf lasts for as long as a condition keeps its status.
func phaseOf(c *metav1.Condition) tracing.Phase {
	return tracing.Phase(fmt.Sprint(c.Type, " ", c.LastTransitionTime.Unix()))
}
