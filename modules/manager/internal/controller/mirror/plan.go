package mirror

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// facts are what was read about one replica.
type facts struct {
	// volume and attachment are nil if there is none.
	volume     v1alpha1.Slice
	attachment *v1alpha1.NVMeVolumeAttachment
	// silent: the heartbeat of its storage node has expired.
	silent bool
	// domains reach its storage node; none while it is not placed.
	domains eligibility.Domains
	// beingCopied: a snapshot or a clone of it was asked for, and is not taken yet.
	beingCopied bool
	// evacuated is why it must leave its drive or pool; empty if it may stay.
	evacuated string
	// clone is the mirror that a guest belongs to; nil for any other replica.
	clone *v1alpha1.VolumeMirror
}

// plan is a mirror while it is decided on.
type plan struct {
	*v1alpha1.VolumeMirror
	// facts are by the name of the replica. They include objects that the status does not list yet.
	facts map[string]facts
	// promised are the network domains of its PersistentVolume; none while there is none.
	promised eligibility.Domains
	// isolated is true if it has work and no pod, and none of its storage nodes reaches the others.
	isolated bool
	// source is the plan of its awaitedMirror, or nil. It is only read.
	source *plan
	now    time.Time
	newID  func() string
	// rebuilder returns the holder that a node would be for a rebuild, or nil if it cannot be one.
	rebuilder func(node string) *v1alpha1.MirrorHolder
	// hasSlot reports whether one more rebuild may begin. waits is a request that it has refused, or nil.
	hasSlot func(slotRequest) bool
	waits   *slotRequest
	// lostHolder is the node of the holder, if that is unreachable.
	lostHolder string
	// due is when time alone may change a decision; zero if it will not.
	due time.Time
}

// decide brings the status up to date.
func (p *plan) decide() {
	if !v1alpha1.MayHoldData(p.VolumeMirror) {
		p.Status.NoDiscards = true // its replicas begin empty, or as exact copies
	}
	if p.AwaitsOrigin() {
		if obstacle := p.takeOver(); obstacle != "" {
			p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonMigrationWaiting, obstacle)
			p.set(v1alpha1.ConditionMigrating, true, v1alpha1.ReasonMigrationWaiting, obstacle)
			return
		}
	}
	p.adopt()
	p.observe()
	p.distrust()
	p.followOrigin()
	p.recoverSize()
	p.recoverFormat()
	if v1alpha1.Deleting(p) && !p.published() {
		p.SetHolder(nil, p.now)
		for _, r := range p.members() {
			p.remove(r, "the volume is being deleted")
		}
	} else {
		p.followSource()
		p.retire()
		p.supply()
		p.admitGuest()
		p.resize()
		p.release()
		p.readmit()
		p.chooseRebuilder()
		p.attach()
		p.pauseGuest()
		p.startRebuild()
	}
	p.forget()
	p.Summarize()
	p.setConditions()
}

// passed reports whether a time has come, and otherwise asks to be reconciled then.
func (p *plan) passed(t time.Time) bool {
	if !p.now.Before(t) {
		return true
	}
	if p.due.IsZero() || t.Before(p.due) {
		p.due = t
	}
	return false
}

func (p *plan) published() bool { return p.Status.Holder != nil && p.Status.Holder.Published }

// members are the replicas that are not being removed.
func (p *plan) members() (all []*v1alpha1.Replica) {
	for i := range p.Status.Replicas {
		if r := &p.Status.Replicas[i]; r.State != v1alpha1.ReplicaRemoving {
			all = append(all, r)
		}
	}
	return all
}

// sources are the current replicas that are available.
func (p *plan) sources() []*v1alpha1.Replica {
	return slices.DeleteFunc(p.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return p.unavailable(r) != "" })
}

// unavailable says why a replica cannot be used now; it is empty if it can.
func (p *plan) unavailable(r *v1alpha1.Replica) string {
	f := p.facts[r.Name]
	switch {
	case f.volume == nil && r.UID == "":
		return "it is not created yet"
	case f.volume == nil || v1alpha1.Deleting(f.volume):
		return "its object was deleted"
	case f.silent:
		return "its storage node is silent"
	case !meta.IsStatusConditionTrue(f.volume.GetConditions(), v1alpha1.ConditionExported):
		if c := firstFalse(f.volume, v1alpha1.ConditionPlaced, v1alpha1.ConditionClaimAuthorized, v1alpha1.ConditionProvisioned, v1alpha1.ConditionExported); c != nil {
			return c.Reason + ": " + c.Message
		}
		return "it is not exported yet"
	case f.volume.GetActualSize() < p.Status.Size:
		return "it is not expanded yet"
	}
	return ""
}

// firstFalse returns the first of these conditions that is False, or nil.
func firstFalse(v v1alpha1.Slice, kinds ...string) *metav1.Condition {
	for _, kind := range kinds {
		// A volume that was placed may still show the refusal of an earlier attempt.
		outdated := kind == v1alpha1.ConditionPlaced && v.GetTargetNode() != ""
		if c := meta.FindStatusCondition(v.GetConditions(), kind); c != nil && c.Status == metav1.ConditionFalse && !outdated {
			return c
		}
	}
	return nil
}
