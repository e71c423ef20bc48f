package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// slotRetryInterval is how often a rebuild that waits for other rebuilds asks for a slot again.
const slotRetryInterval = 5 * time.Second

// SlotRequest asks for a slot on each node that a rebuild involves.
type SlotRequest struct {
	Nodes []string
	// Current is how many current and available replicas the volume has.
	Current int
	// Degraded is true if those are fewer than the spec asks for, and false for a migration.
	Degraded bool
}

// Before reports whether the request goes before another one. A degraded volume goes before a migration, and
// otherwise the volume with fewer current replicas goes first.
func (q SlotRequest) Before(other SlotRequest) bool {
	if q.Degraded != other.Degraded {
		return q.Degraded
	}
	return q.Current < other.Current
}

// rebuildPhases choose the replica that the holder rebuilds.
type rebuildPhases struct {
	volume  *view.Volume
	requeue *requeueTime
	hasSlot func(SlotRequest) bool
}

// pauseCloneTarget ends the rebuild of a clone target that must yield to the volume's own replicas.
func (p rebuildPhases) pauseCloneTarget() {
	for _, r := range p.volume.In(v1alpha1.ReplicaSyncing) {
		if !r.Status.Guest {
			continue
		}
		yields, recheck := p.volume.CloneTargetYields()
		p.requeue.at(recheck)
		if yields {
			setState(r, v1alpha1.ReplicaStale, "the volume's own replicas are rebuilt first")
		}
	}
}

// start asks the holder for one rebuild at a time. If each rebuild lacks a slot, it returns the last request that
// was refused.
func (p rebuildPhases) start() (waitsFor *SlotRequest) {
	v := p.volume
	if !readyForRebuild(v) {
		return nil
	}
	queue, recheck := rebuildQueue(v)
	p.requeue.at(recheck)

	current := len(v.Sources())
	// A rebuild that pods wait for needs no slot, because other rebuilds may keep their slots for hours.
	podsWait := v.Published() && current < int(v.Mirror.Spec.MinCurrentReplicas)
	for _, r := range queue {
		request := SlotRequest{
			Nodes:    view.InvolvedNodes(v.Mirror, r.Status),
			Current:  current,
			Degraded: current < int(v.Mirror.Spec.Replicas),
		}
		if podsWait || p.hasSlot(request) {
			setState(r, v1alpha1.ReplicaSyncing, r.Status.Message)
			return nil
		}
		waitsFor = &request
		p.requeue.at(v.Now.Add(slotRetryInterval))
	}
	return waitsFor
}

// readyForRebuild reports whether the volume has a holder that can copy, a source to copy from, and no rebuild yet.
func readyForRebuild(v *view.Volume) bool {
	holder := v.Mirror.Status.Holder
	if holder == nil || holder.Releasing {
		return false
	}
	if v.Unopened() {
		return false
	}
	return len(v.Sources()) > 0 && len(v.In(v1alpha1.ReplicaSyncing)) == 0
}

// rebuildQueue returns the replicas that only need a slot for their rebuild, with the fewest failed rebuilds first.
func rebuildQueue(v *view.Volume) (queue []view.Replica, recheck time.Time) {
	rebuildable, recheck := v.Rebuildable()
	cloneTargetYields, _ := v.CloneTargetYields() // Its recheck time is that of Rebuildable.
	for _, r := range rebuildable {
		yields := r.Status.Guest && cloneTargetYields
		if r.Status.Granted && !yields {
			queue = append(queue, r)
		}
	}
	slices.SortStableFunc(queue, func(a, b view.Replica) int {
		return cmp.Compare(a.Status.FailedRebuilds, b.Status.FailedRebuilds)
	})
	return queue, recheck
}
