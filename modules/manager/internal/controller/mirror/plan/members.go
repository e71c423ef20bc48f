package plan

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// messageNew is the message of a replica that is stale because it was just added.
const messageNew = "it is new"

// memberPhases keep the list of replicas in line with the objects, and add the replicas that the volume needs.
type memberPhases struct {
	volume  *view.Volume
	requeue *requeueTime
	newID   func() string
}

// add lists a replica. That invalidates every view.Replica of the volume.
func add(v *view.Volume, r v1alpha1.Replica, state v1alpha1.ReplicaState, message string) {
	r.Set(state, message, v.Now)
	v.Mirror.Status.Replicas = append(v.Mirror.Status.Replicas, r)
}

// setState changes the state of a replica. A replica that becomes stale or is removed loses its attachment.
func setState(r view.Replica, state v1alpha1.ReplicaState, message string) {
	r.Status.Set(state, message, r.Volume.Now)
}

// adopt lists the replicas that come from a backup or were recovered. They are stale, because nothing says which
// writes they have.
func (p memberPhases) adopt() {
	v := p.volume
	for _, name := range slices.Sorted(maps.Keys(v.Facts)) {
		if _, listed := v.Replica(name); !listed && adoptable(v.Facts[name]) {
			add(v, v1alpha1.Replica{Name: name}, v1alpha1.ReplicaStale, "its object was restored")
		}
	}
}

// adoptable reports whether an object that the status does not list is a replica of the volume.
func adoptable(f view.Facts) bool {
	if !f.HasLiveObject() || f.Clone != nil {
		return false
	}
	// A retired object was only recovered for its snapshots. kubectl distort recover deletes it once they have objects.
	label := medium.Label{Binding: medium.BindingOf(f.Object)}
	return !label.Retired()
}

// observe copies what the objects of the replicas say, and removes the replicas whose objects were deleted.
func (p memberPhases) observe() {
	for _, r := range p.volume.NotRemoving() {
		if r.AwaitsCreation() {
			continue
		}
		if r.Facts().HasLiveObject() {
			recordPlacement(r)
			p.recordAbsence(r)
			continue
		}
		// The last current replica stays listed, since a restored object would bring it back.
		lastCurrent := r.Current() && len(p.volume.In(v1alpha1.ReplicaCurrent)) == 1
		if !lastCurrent {
			remove(r, "its object was deleted")
		}
	}
}

// recordPlacement records a replica's UID and node. The first replica that is placed gives the volume its network domain.
func recordPlacement(r view.Replica) {
	f := r.Facts()
	r.Status.UID = v1alpha1.OriginalUID(f.Object)
	r.Status.Node = f.Object.GetTargetNode()
	status := &r.Volume.Mirror.Status
	if status.NetworkDomain == "" && len(f.Domains) > 0 {
		status.NetworkDomain = f.Domains[0]
	}
}

// recordAbsence records since when a replica is away. A replica whose rebuilds fail keeps that time.
func (p memberPhases) recordAbsence(r view.Replica) {
	away, recheck := r.Away()
	p.requeue.at(recheck)
	switch {
	case away && r.Status.AwaySince == nil:
		r.Status.AwaySince = &metav1.Time{Time: p.volume.Now}
	case !away && r.Status.FailedRebuilds == 0:
		r.Status.AwaySince = nil
	}
}

// followPod chooses the replica that migrates to the node of the volume's pod, if one should.
func (p memberPhases) followPod(refuses view.MoveRefuser) {
	p.volume.Following = view.Following{} // the choice must not go by an earlier one
	p.volume.Following = p.volume.FollowPod(refuses)
	p.requeue.at(p.volume.Following.Recheck)
}

// supply adds the replicas that are missing, and a replacement for each replica that has expired or is misplaced.
func (p memberPhases) supply() {
	v := p.volume
	switch {
	case v.AwaitsCopy():
		// The other replicas of a clone do not wait for the copy, so that a lack of capacity shows before it.
		if _, listed := v.Replica(view.CloneTargetName(v.Mirror)); listed {
			p.addFurther(v1alpha1.ReplicaStale, messageNew)
		}
	case v.Creating() && len(v.NotRemoving()) == 0:
		p.addFirst()
	case v.Creating() && v.Mirror.Status.NetworkDomain == "":
		// The first replica decides where the others may go, and it is not placed yet.
	case v.Creating() && v.Mirror.IsZeroed():
		p.addFurther(v1alpha1.ReplicaCurrent, "")
	case len(v.Sources()) > 0 && !v.TakingOver():
		p.addFurther(v1alpha1.ReplicaStale, messageNew)
	}
}

// addFirst adds the first replica of a new volume, which is the seed if the volume has one.
func (p memberPhases) addFirst() {
	m := p.volume.Mirror
	if m.Spec.Seed != nil {
		add(p.volume, v1alpha1.Replica{Name: model.SeedName(m.VolumeHandle())}, v1alpha1.ReplicaCurrent, "")
		return
	}
	add(p.volume, v1alpha1.Replica{Name: p.newName()}, v1alpha1.ReplicaCurrent, "")
}

// addFurther adds the missing replicas with this state and message, and then the replacements, which are always stale.
func (p memberPhases) addFurther(state v1alpha1.ReplicaState, message string) {
	var replaced []string
	for _, r := range p.volume.NotRemoving() {
		expired, recheck := r.Expired()
		p.requeue.at(recheck)
		if _, hasReplacement := r.Replacement(); hasReplacement || r.Temporary() {
			continue
		}
		if expired || r.ReadyToMigrate() {
			replaced = append(replaced, r.Status.Name)
		}
	}
	for range p.volume.Addable() {
		add(p.volume, v1alpha1.Replica{Name: p.newName()}, state, message)
	}
	for _, old := range replaced {
		add(p.volume, v1alpha1.Replica{Name: p.newName(), Replaces: old}, v1alpha1.ReplicaStale, messageNew)
	}
}

func (p memberPhases) newName() string {
	return identity.ReplicaName(p.volume.Mirror.Name, p.newID())
}

// forget drops the removed replicas whose deletion has begun. Their agents finish it, also after a long absence.
// The object of a clone target is not deleted, so only its attachment counts.
func (p memberPhases) forget() {
	status := &p.volume.Mirror.Status
	status.Replicas = slices.DeleteFunc(status.Replicas, func(r v1alpha1.Replica) bool {
		f := p.volume.Facts[r.Name]
		if r.State != v1alpha1.ReplicaRemoving || f.HasLiveAttachment() {
			return false
		}
		return !f.HasLiveObject() || f.Clone != nil
	})
}
