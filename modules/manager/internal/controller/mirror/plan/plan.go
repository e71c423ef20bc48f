// Package plan decides what the status of a VolumeMirror should be. It changes that status in memory and nothing else.
//
// Decide has the order of the phases. The phases ask package view about the volume, and each of the other files has
// the phases that own one part of the status.
package plan

import (
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// Cluster has what a decision needs besides the view of its volume. All fields are required.
type Cluster struct {
	// NewID returns an ID that was never used before.
	NewID func() string
	// Rebuilder returns the holder that a node would be for a rebuild. It reports false if the node cannot be one.
	Rebuilder func(node string) (*v1alpha1.MirrorHolder, bool)
	// HasSlot reports whether one more rebuild may begin. It reserves nothing.
	HasSlot func(SlotRequest) bool
	// RefusesMove is asked before a replica follows its pod.
	RefusesMove view.MoveRefuser
}

// Result is what a decision yields besides the new status.
type Result struct {
	// RequeueAt is when time alone may change the decision. It is zero if time will not.
	RequeueAt time.Time
	// WaitsFor is the request that Cluster.HasSlot has refused, if no rebuild could begin. It is nil otherwise.
	WaitsFor *SlotRequest
}

// Decide brings the status of a volume up to date. Each phase sees what the phases before it have changed, and the
// comments here say why each comes where it does.
func Decide(v *view.Volume, cluster Cluster) Result {
	requeue := &requeueTime{}
	var (
		origin     = originPhases{volume: v, requeue: requeue, rebuilder: cluster.Rebuilder}
		members    = memberPhases{volume: v, requeue: requeue, newID: cluster.NewID}
		retirement = retirementPhases{volume: v, requeue: requeue}
		holder     = holderPhases{volume: v, requeue: requeue, newID: cluster.NewID, rebuilder: cluster.Rebuilder}
		second     = secondNodePhases{volume: v, requeue: requeue}
		rebuilds   = rebuildPhases{volume: v, requeue: requeue, hasSlot: cluster.HasSlot}
		conditions = conditionPhases{volume: v, requeue: requeue}
	)

	// 1. Begin. The replicas of a new volume begin empty, or as exact copies. That is recorded first, because a later
	// phase may end the creation. Nothing else happens until an origin is listed: adopt would take it for a stale replica.
	v.ChooseOriginAttachment()
	if v.Creating() {
		v.Mirror.Status.NoDiscards = true
	}
	if v.Mirror.AwaitsOrigin() {
		obstacle, listed := origin.takeOver()
		if !listed {
			conditions.setTakeOverWaiting(obstacle)
			return Result{RequeueAt: requeue.earliest}
		}
	}

	// 2. Record what the objects say, which all later phases go by. Replicas are adopted first, so that they are
	// observed too. They are distrusted before the other three phases, which believe only current replicas.
	members.adopt()
	members.observe()
	distrustRolledBack(v)
	origin.follow()
	recoverSize(v)
	recoverFormat(v)

	var (
		isolated bool
		waitsFor *SlotRequest
	)
	if v.Deleting() && !v.Published() {
		// A deletion takes the place of steps 3 to 5. It comes after origin.follow, which may have found a pod.
		v.Mirror.SetHolder(nil, v.Now)
		retirement.removeAll()
	} else {
		// 3. Choose the replicas. A clone first gets the replica that supply waits for. Replicas are retired before
		// others are supplied, so that one which is given up has its successor at once. A clone target is admitted
		// before step 4 attaches it. The size comes last, because a new volume gets one when no replica is missing.
		// Whether a replica follows its pod is part of whether it may stay, which retire asks first.
		followSource(v)
		members.followPod(cluster.RefusesMove)
		retirement.retire()
		members.supply()
		admitCloneTarget(v)
		resize(v)

		// 4. Choose the holder for those replicas. Intact replicas are readmitted only while there is no holder, which is
		// after a release and before a rebuilder is chosen. Attachments come last, because a change of holder ends them.
		// The second node takes the place of a holder in the same write that ends that one, so no third node gets it.
		second.relieveHolder()
		if former := holder.release(); former != nil {
			second.succeed(former)
		}
		second.release()
		holder.readmit()
		isolated = holder.chooseRebuilder()
		holder.attach()

		// 5. Choose the rebuild, which needs an attachment that was granted. A volume has one rebuild at a time, so a
		// clone target pauses before another replica can start.
		rebuilds.pauseCloneTarget()
		waitsFor = rebuilds.start()
	}

	// 6. Sum up. Removed replicas are dropped last, since the phases above must still see them. The conditions describe
	// the final status, and follow Summarize because it clears the progress that a clone shows for its source.
	members.forget()
	v.Mirror.Summarize()
	conditions.update(isolated)
	return Result{RequeueAt: requeue.earliest, WaitsFor: waitsFor}
}

// requeueTime collects the times at which the phases want to decide again.
type requeueTime struct {
	earliest time.Time
}

// at asks for a reconcile at a time. It ignores the zero time.
func (r *requeueTime) at(t time.Time) {
	r.earliest = view.Earliest(r.earliest, t)
}
