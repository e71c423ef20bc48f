package mirror

import (
	"cmp"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A volume without snapshots is cloned by its own mirror. The first replica of the clone joins that mirror as a guest:
//
//  1. The source lists the guest as stale, and its holder rebuilds it like any replica.
//  2. The clone records the guest as current, once the source has.
//  3. The source removes the guest from its list, without deleting it. The guest keeps the data of that moment.
//  4. The clone gets its size, and can be used.
//
// While the source lists the guest, the clone neither attaches nor deletes it, for it may be the source's last current replica.

// guestName is that of the first replica of such a clone.
func guestName(clone *v1alpha1.VolumeMirror) string {
	return identity.ReplicaName(clone.Name, "guest-"+clone.VolumeHandle().UID)
}

// awaitedMirror is the handle of the source, for a clone that has not reached step 4.
func awaitedMirror(m *v1alpha1.VolumeMirror) (h handle.Handle, awaited bool) {
	if m.Spec.Seed == nil || v1alpha1.MayHoldData(m) {
		return h, false
	}
	h, err := handle.Parse(m.Spec.Seed.Volume)
	return h, err == nil
}

func (p *plan) isGuest(name string) bool { return p.facts[name].clone != nil }

// temporary reports whether a replica is only listed for a copy. It does not count, and is never replaced.
func (p *plan) temporary(name string) bool { return p.isSeed(name) || p.isGuest(name) }

// needsCopy reports whether the clone of a guest still waits for step 2.
func (f facts) needsCopy() bool {
	r := f.clone.Status.Replica(guestName(f.clone))
	return r != nil && r.State == v1alpha1.ReplicaStale && f.volume != nil && !v1alpha1.Deleting(f.volume) && !f.rolledBack() &&
		!v1alpha1.Deleting(f.clone) && failure(f.clone) == ""
}

// rolledBack reports whether the replica's node knows of a later state than its object has.
func (f facts) rolledBack() bool {
	return f.volume != nil && !v1alpha1.TimeIn(f.volume, v1alpha1.RolledBackAnnotation).IsZero()
}

// admitGuest is step 1, for one clone at a time.
func (p *plan) admitGuest() {
	if len(p.sources()) == 0 || p.takingOver() || slices.ContainsFunc(p.Status.Replicas, func(r v1alpha1.Replica) bool { return p.isGuest(r.Name) }) {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(p.facts)) {
		if f := p.facts[name]; p.isGuest(name) && f.needsCopy() && f.volume.IsCarved() {
			p.add(v1alpha1.Replica{Name: name, Guest: true, UID: v1alpha1.OriginalUID(f.volume), Node: f.volume.GetTargetNode()}, v1alpha1.ReplicaStale, "it belongs to a new clone")
			return
		}
	}
}

// retireGuest is step 3. It also ends the copy for a clone that was deleted.
func (p *plan) retireGuest() {
	hasOwn := slices.ContainsFunc(p.sources(), func(r *v1alpha1.Replica) bool { return !p.isGuest(r.Name) })
	for _, r := range p.members() {
		r.Guest = p.isGuest(r.Name) // a holder of version 0.1.0 drops the field
		if r.Guest && !p.facts[r.Name].needsCopy() && (hasOwn || r.State != v1alpha1.ReplicaCurrent) {
			p.dismiss(r, "it belongs to a clone")
		}
	}
}

// guestYields reports whether the copy of a guest must pause for the volume's own replicas. A guest may share a
// drive with one of them, so it must not make up for one that writes wait for.
func (p *plan) guestYields() bool {
	return len(p.Status.In(v1alpha1.ReplicaCurrent)) < int(p.Spec.MinCurrentReplicas) ||
		slices.ContainsFunc(p.rebuildable(), func(r *v1alpha1.Replica) bool { return !r.Guest && r.Granted })
}

// pauseGuest ends its rebuild if it must yield.
func (p *plan) pauseGuest() {
	for _, r := range p.Status.In(v1alpha1.ReplicaSyncing) {
		if r.Guest && p.guestYields() {
			r.Set(v1alpha1.ReplicaStale, "the volume's own replicas are rebuilt first", p.now)
		}
	}
}

// formatting reports whether the holder may be creating the filesystem, of which a clone must not get half.
func (p *plan) formatting() bool {
	return p.published() && p.GetFilesystem() != "" && (p.Status.Filesystem == nil || p.Status.Filesystem.FormattedAt == nil)
}

// failure says why the copy of a clone was given up for good, or is empty.
func failure(clone *v1alpha1.VolumeMirror) string {
	if c := firstFalse(clone, v1alpha1.ConditionExported); c != nil && c.Reason == v1alpha1.ReasonSourceGone {
		return c.Message
	}
	return ""
}

// atSource returns a replica of a clone as the source lists it, or nil.
func (p *plan) atSource(name string) *v1alpha1.Replica {
	if p.source == nil {
		return nil
	}
	return p.source.Status.Replica(name)
}

// awaitsGuest reports whether this is a clone that is not ready for step 4.
func (p *plan) awaitsGuest() bool {
	_, awaited := awaitedMirror(p.VolumeMirror)
	return awaited && (len(p.Status.In(v1alpha1.ReplicaCurrent)) == 0 || p.atSource(guestName(p.VolumeMirror)) != nil)
}

// followSource gives a clone its first replica, and is step 2.
func (p *plan) followSource() {
	if p.source == nil {
		return
	}
	name := guestName(p.VolumeMirror)
	switch r, guest := p.Status.Replica(name), p.atSource(name); {
	case len(p.Status.Replicas) == 0 && p.source.IsCarved():
		p.Status.NetworkDomain = p.source.Status.NetworkDomain
		p.add(v1alpha1.Replica{Name: name}, v1alpha1.ReplicaStale, "it is new")
	case p.facts[name].rolledBack():
		p.Status.Size = p.GetSize() // etcd was restored, and pods may have used the clone
	case p.source.formatting():
	case r != nil && r.State == v1alpha1.ReplicaStale && guest != nil && guest.State == v1alpha1.ReplicaCurrent && guest.UID == r.UID:
		r.Set(v1alpha1.ReplicaCurrent, "", p.now)
		p.takeFormat(p.source.Status.Filesystem)
	}
}

// guestProgress is the condition Exported of a clone that awaitsGuest. After SourceGone, distort-csi starts again.
func (p *plan) guestProgress() (reason, message string) {
	name := guestName(p.VolumeMirror)
	switch r, guest := p.Status.Replica(name), p.atSource(name); {
	case failure(p.VolumeMirror) != "":
		return v1alpha1.ReasonSourceGone, failure(p.VolumeMirror)
	case p.source == nil, v1alpha1.Deleting(p.source):
		return v1alpha1.ReasonSourceGone, "the source was deleted during the copy"
	case r == nil && len(p.Status.Replicas) > 0:
		return v1alpha1.ReasonSourceGone, "replica " + name + " was deleted during the copy"
	case p.source.Status.Size > p.GetSize():
		return v1alpha1.ReasonSourceGone, "the source was expanded during the copy"
	case guest != nil && p.source.expired(guest):
		return v1alpha1.ReasonSourceGone, "the source cannot be copied: " + p.source.troubles()
	case guest != nil && guest.State == v1alpha1.ReplicaSyncing && guest.Unreadable == nil:
		p.Status.Rebuild = p.source.Status.Rebuild
		return v1alpha1.ReasonCopying, p.Status.Rebuild + " of the data is copied"
	case p.source.formatting():
		return v1alpha1.ReasonCopying, "it waits for node " + p.source.Status.Holder.NodeID + " to format the source"
	}
	return v1alpha1.ReasonCopying, "it waits for the copy from VolumeMirror " + p.source.Name + "; " + cmp.Or(p.source.troubles(), p.troubles())
}
