package whatif

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Outcome is what becomes of a volume whose drive or storage node is gone for good.
type Outcome string

// Outcomes. Only the claim of a Lost volume may be deleted.
const (
	// Lost: there is no other copy.
	Lost Outcome = "Lost"
	// Heals: a current replica is elsewhere.
	Heals Outcome = "Heals"
	// Waits: the other current replicas are unavailable too.
	Waits Outcome = "Waits"
	// Stale: there are other replicas, and none is known to be current.
	Stale Outcome = "Stale"
)

var advice = map[Outcome]string{
	Lost:  "no other copy exists. Delete the claim only if the drive or pool cannot be saved",
	Heals: "a current replica is elsewhere. Keep the claim: deleting it would delete that replica too",
	Waits: "the other current replicas are unavailable too. Keep the claim unless those are lost as well",
	Stale: "the other replicas may lack some or all writes. Keep the claim, and choose one with kubectl distort use-replica",
}

// Advice says what to do, in one line for each of the outcomes that occur.
func Advice(outcomes []Outcome) (lines []string) {
	for _, o := range slices.Compact(slices.Sorted(slices.Values(outcomes))) {
		lines = append(lines, string(o)+": "+advice[o])
	}
	return lines
}

// Outcomes has one for each of the volumes and replicas that are gone, of all that the cluster has. A drive or node
// can have two replicas of a volume that migrates, and one that the volume no longer lists.
func Outcomes(gone, all []v1alpha1.Slice, mirrors []v1alpha1.VolumeMirror) []Outcome {
	current := map[string]Outcome{}
	for _, m := range mirrors {
		for _, r := range m.Status.In(v1alpha1.ReplicaCurrent) {
			current[r.Name] = Heals
			if r.AwaySince != nil {
				current[r.Name] = Waits
			}
		}
	}
	left, worstFirst := map[string]Outcome{}, []Outcome{Stale, Waits, Heals}
	for _, v := range all {
		if v1alpha1.Deleting(v) || v.GetTargetNode() == "" || slices.Contains(gone, v) {
			continue
		}
		if volume, o := model.HandleOf(v).String(), cmp.Or(current[v.GetName()], Stale); slices.Index(worstFirst, o) > slices.Index(worstFirst, left[volume]) {
			left[volume] = o
		}
	}
	outcomes := make([]Outcome, len(gone))
	for i, v := range gone {
		outcomes[i] = cmp.Or(left[model.HandleOf(v).String()], Lost)
	}
	return outcomes
}
