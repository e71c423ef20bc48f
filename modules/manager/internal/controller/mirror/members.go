package mirror

import (
	"cmp"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// adopt lists the replicas that come from a backup or were recovered. Nothing says which writes they have.
func (p *plan) adopt() {
	for _, name := range slices.Sorted(maps.Keys(p.facts)) {
		if v := p.facts[name].volume; v != nil && !v1alpha1.Deleting(v) && p.Status.Replica(name) == nil && !retired(v) && !p.isGuest(name) {
			p.add(v1alpha1.Replica{Name: name}, v1alpha1.ReplicaStale, "its object was restored")
		}
	}
}

// retired reports whether the object was only recovered for its snapshots. kubectl distort recover deletes it once they have objects.
func retired(v v1alpha1.Slice) bool { return medium.Label{Binding: medium.BindingOf(v)}.Retired() }

func (p *plan) add(r v1alpha1.Replica, state v1alpha1.ReplicaState, message string) {
	r.Set(state, message, p.now)
	p.Status.Replicas = append(p.Status.Replicas, r)
}

func (p *plan) remove(r *v1alpha1.Replica, why string) { r.Set(v1alpha1.ReplicaRemoving, why, p.now) }

// observe copies what the replicas' objects say, and removes those that were deleted.
func (p *plan) observe() {
	for _, r := range p.members() {
		f := p.facts[r.Name]
		if f.volume == nil && r.UID == "" {
			continue
		}
		if f.volume == nil || v1alpha1.Deleting(f.volume) {
			// The last current one stays listed, since a restored object would bring it back.
			if r.State != v1alpha1.ReplicaCurrent || len(p.Status.In(v1alpha1.ReplicaCurrent)) > 1 {
				p.remove(r, "its object was deleted")
			}
			continue
		}
		r.UID, r.Node = v1alpha1.OriginalUID(f.volume), f.volume.GetTargetNode()
		if p.Status.NetworkDomain == "" && len(f.domains) > 0 {
			p.Status.NetworkDomain = f.domains[0]
		}
		switch away := r.Node != "" && p.IsCarved() && (p.unavailable(r) != "" || p.unfenced(r)); {
		case away && r.AwaySince == nil:
			r.AwaySince = &metav1.Time{Time: p.now}
		case !away && r.FailedRebuilds == 0:
			r.AwaySince = nil
		}
	}
}

// unfenced reports whether the agent of a stale replica cannot end its old attachment, as when its drive hangs.
func (p *plan) unfenced(r *v1alpha1.Replica) bool {
	a := p.facts[r.Name].attachment
	return r.State == v1alpha1.ReplicaStale && a != nil && v1alpha1.Deleting(a) && p.passed(a.DeletionTimestamp.Add(fencePatience))
}

// replacementPatience is the least time that a replacement gets on a node that is alive. Its successor may be
// placed on the same node, whose agent would then fall further behind with each attempt.
const replacementPatience = 10 * time.Minute

// expired reports whether a replica has been away for too long.
func (p *plan) expired(r *v1alpha1.Replica) bool {
	if r.AwaySince == nil || r.State == v1alpha1.ReplicaSyncing {
		return false
	}
	f, patience := p.facts[r.Name], time.Duration(p.Spec.ReplaceAfterSeconds)*time.Second
	if r.Replaces != "" && !f.silent {
		return p.passed(r.AwaySince.Add(max(patience, replacementPatience)))
	}
	return f.volume != nil && f.volume.IsFailed() || p.passed(r.AwaySince.Add(patience))
}

func (p *plan) replacementOf(r *v1alpha1.Replica) *v1alpha1.Replica {
	for _, other := range p.members() {
		if other.Replaces == r.Name {
			return other
		}
	}
	return nil
}

// missing is how many more replicas the volume needs now. It is negative if there are too many.
func (p *plan) missing() int32 {
	n := p.Spec.Replicas
	if !v1alpha1.MayHoldData(p.VolumeMirror) {
		n = min(n, cmp.Or(p.Spec.InitialReplicas, n))
	}
	for _, r := range p.members() {
		if r.Replaces == "" && !p.temporary(r.Name) {
			n--
		}
	}
	return n
}

// supply adds the replicas that are missing, and a replacement for each that has expired or is misplaced.
func (p *plan) supply() {
	add := func(replaces string, state v1alpha1.ReplicaState, message string) {
		p.add(v1alpha1.Replica{Name: identity.ReplicaName(p.Name, p.newID()), Replaces: replaces}, state, message)
	}
	state, message := v1alpha1.ReplicaStale, "it is new"
	switch creating := !v1alpha1.MayHoldData(p.VolumeMirror); {
	case p.awaitsGuest() && p.Status.Replica(guestName(p.VolumeMirror)) == nil:
		return
	case p.awaitsGuest(): // a lack of capacity shows before the copy
	case creating && len(p.members()) == 0 && p.Spec.Seed != nil:
		p.add(v1alpha1.Replica{Name: model.SeedName(p.VolumeHandle())}, v1alpha1.ReplicaCurrent, "")
		return
	case creating && len(p.members()) == 0:
		add("", v1alpha1.ReplicaCurrent, "")
		return
	case creating && p.Status.NetworkDomain == "":
		return // the first one decides where the others may go
	case creating && p.IsZeroed():
		state, message = v1alpha1.ReplicaCurrent, ""
	case len(p.sources()) == 0, p.takingOver():
		return
	}
	var replaced []string
	for _, r := range p.members() {
		migrates := p.misplaced(r) != "" && r.Replaces == "" && !r.Leaving && !p.unopened() && !p.facts[r.Name].beingCopied && !p.indispensable(r)
		if (p.expired(r) || migrates) && p.replacementOf(r) == nil && !p.temporary(r.Name) {
			replaced = append(replaced, r.Name)
		}
	}
	for range p.addable() {
		add("", state, message)
	}
	for _, name := range replaced {
		add(name, v1alpha1.ReplicaStale, "it is new")
	}
}

// forget drops the replicas whose deletion has begun. Their agents finish that, also after a long absence.
func (p *plan) forget() {
	p.Status.Replicas = slices.DeleteFunc(p.Status.Replicas, func(r v1alpha1.Replica) bool {
		f := p.facts[r.Name]
		return r.State == v1alpha1.ReplicaRemoving && (f.volume == nil || v1alpha1.Deleting(f.volume) || p.isGuest(r.Name)) &&
			(f.attachment == nil || v1alpha1.Deleting(f.attachment))
	})
}
