package rebalance

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Run carries out the moves of a plan. It stores nothing but the requests of those that have begun.
type Run struct {
	Cluster
	// Parallel is how many volumes of the cluster may migrate at a time, whoever has asked for that.
	Parallel int
	// Report is called with each change of a move's state.
	Report func(m Move, state string)

	// Pending have not begun, and Running have not ended.
	Pending, Running []Move
	// Failed is how many moves were given up, or ended elsewhere.
	Failed int

	states map[string]string
}

// stuck are the reasons of a migration that waits for an administrator.
var stuck = []string{v1alpha1.ReasonNoDestination, v1alpha1.ReasonRestartRequired, v1alpha1.ReasonUnreadable}

// Step reads the cluster, notes the moves that have ended, and begins as many as it may. It returns true when
// waiting would change nothing: all have ended, or those that are in the way need an administrator.
func (r *Run) Step(ctx context.Context) (over bool, err error) {
	v, err := r.read(ctx)
	if err != nil {
		return false, err
	}
	r.Running = slices.DeleteFunc(r.Running, func(m Move) bool { return r.ended(v, m) })
	// busy has the volumes that are migrating, for whatever reason, and whether each makes progress.
	busy, progress := map[string]bool{}, false
	for i := range v.Mirrors {
		if m := &v.Mirrors[i]; migrating(m) {
			c := conditionOf(m)
			busy[m.Name] = c.ObservedGeneration != m.Generation || !slices.Contains(stuck, c.Reason)
			if c.Reason == v1alpha1.ReasonMigrationWaiting && meta.IsStatusConditionFalse(m.Status.Conditions, v1alpha1.ConditionVerified) {
				busy[m.Name] = false // it waits for a repair
			}
			progress = progress || busy[m.Name]
		}
	}
	var waiting []Move
	refusals := map[string]string{}
	for _, m := range r.Pending {
		if _, migrates := busy[m.Volume]; migrates || len(busy) >= r.Parallel {
			waiting = append(waiting, m)
			continue
		}
		if refusals[m.Name], err = r.begin(ctx, v, m); err != nil {
			return false, err
		}
		if refusals[m.Name] != "" {
			waiting = append(waiting, m)
			continue
		}
		busy[m.Volume], progress, r.Running = true, true, append(r.Running, m)
		r.report(m, "begun")
	}
	// A move may need the space that another one frees, so it is given up only when nothing else happens.
	if r.Pending = waiting; progress || v.erasing(r.Pending) {
		return len(r.Pending)+len(r.Running) == 0, nil
	}
	r.Pending = slices.DeleteFunc(r.Pending, func(m Move) bool {
		if refusals[m.Name] != "" {
			r.Failed++
			r.report(m, "skipped: "+refusals[m.Name])
		}
		return refusals[m.Name] != ""
	})
	return true, nil
}

// erasing reports whether a live agent is still freeing space at the destination of one of the moves.
func (v *view) erasing(moves []Move) bool {
	return slices.ContainsFunc(v.Volumes, func(s v1alpha1.Slice) bool {
		if !v1alpha1.Deleting(s) || v.snapshotted[v1alpha1.OriginalUID(s)] {
			return false
		}
		at, known := v.storeAt(v.location(s))
		return known && at.Refusal == "" && v.now.Before(at.On.AliveUntil) && slices.ContainsFunc(moves, func(m Move) bool { return m.To.is(at.Location) })
	})
}

func conditionOf(m *v1alpha1.VolumeMirror) *metav1.Condition {
	return cmp.Or(meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating), &metav1.Condition{})
}

// ended reports the state of a move that has begun, and whether it is over.
func (r *Run) ended(v *view, m Move) bool {
	mirror := v.mirrors[m.Volume]
	switch {
	case mirror == nil || v1alpha1.Deleting(mirror):
		r.report(m, "its volume was deleted")
	case migrating(mirror):
		if c := conditionOf(mirror); c.Status == metav1.ConditionTrue {
			r.report(m, c.Reason+": "+c.Message)
		}
		return false
	case slices.ContainsFunc(mirror.Status.In(v1alpha1.ReplicaCurrent), func(replica *v1alpha1.Replica) bool {
		return v.stored[replica.Name] != nil && m.To.is(v.location(v.stored[replica.Name]))
	}):
		r.report(m, "moved")
	default:
		r.Failed++
		r.report(m, "its migration was cancelled or changed")
	}
	return true
}

// begin requests a move, or says why the cluster does not allow it now.
func (r *Run) begin(ctx context.Context, v *view, m Move) (refusal string, err error) {
	s := v.stored[m.Name]
	from, known := v.store(m.From.is)
	to, stillThere := v.store(m.To.is)
	switch {
	case s == nil || !known || v1alpha1.Deleting(s) || v.location(s) != from.Location:
		return "it is no longer on " + m.From.String(), nil
	case !stillThere:
		return m.To.String() + " is gone", nil
	}
	if obstacle := v.obstacle(s, from); obstacle != "" {
		return obstacle, nil
	}
	trial, err := v.try(s)
	if err != nil {
		return "", err
	}
	if reason := v.refusals(s, trial, from)(to); reason != "" {
		return fmt.Sprintf("%s cannot take it: %s", m.To, reason), nil
	}
	wish := &v1alpha1.Migration{Replica: m.Name, To: m.To.ID}
	if mirror := v.mirrorOf(s); mirror != nil {
		return "", admin.Change(ctx, r.Client, mirror, func() { mirror.Spec.Migration = wish })
	}
	mirror := v1alpha1.NewMirrorOver(s)
	mirror.Spec.Migration = wish
	if err := r.Client.Create(ctx, mirror); err != nil {
		return "", fmt.Errorf("create VolumeMirror %s: %w", mirror.Name, err)
	}
	return "", nil
}

func (r *Run) report(m Move, state string) {
	if r.states == nil {
		r.states = map[string]string{}
	}
	if r.states[m.Name] != state {
		r.states[m.Name] = state
		r.Report(m, state)
	}
}
