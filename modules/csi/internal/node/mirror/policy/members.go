package policy

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Member is the leg of a Current replica, as it was observed. The replica that is being rebuilt is observed in the same way.
type Member struct {
	Leg record.Leg
	// Queue is zero if the leg has no queue that works.
	Queue devmapper.Device
	// Away is why I/O does not reach the replica now, or why the replica is too slow. It is nil otherwise.
	Away error
	// Health shows the errors that the queue has passed on to the mirror, such as "no space" or a medium error.
	Health devmapper.Health
	// Refuses is true if the queue holds a request that has failed again after each of several repairs.
	Refuses bool
	// FailsPersistently is true if the replica Refuses one request, and answers others.
	FailsPersistently bool
	// Lost is why the leg may never be used again, or empty. It is known only after an attempt to repair the link.
	Lost string
}

// HasQueue reports whether the leg has a device.
func (m Member) HasQueue() bool { return m.Queue.Name != "" }

// Reachable reports whether I/O reaches the replica.
func (m Member) Reachable() bool { return m.Away == nil && m.HasQueue() }

// Failed reports whether the replica has answered the mirror with an error.
func (m Member) Failed() bool { return m.Health != devmapper.Healthy }

// Troubled reports whether the replica holds up or fails I/O.
func (m Member) Troubled() bool { return !m.Reachable() || m.Failed() }

// Absence describes the replica for the time after it is given up. A queue all of whose paths have failed has kept the
// target's errors from the mirror, and those count as failed writes. A lost link fails only one path.
func (m Member) Absence() record.Absence {
	absence := record.Absence{WriteCache: m.Leg.WriteCache, Health: m.Health}
	if m.Queue.FailedPaths == devmapper.Paths {
		absence.Health = devmapper.FailedWrite
	}
	return absence
}

// Decision says which members stay. Each member has all acknowledged writes, so any choice is safe that leaves one
// member, and that does not rely on a lost write cache.
type Decision struct {
	// Keep is empty if the volume cannot go on.
	Keep []record.Leg
	Drop []Member
	// Reasons say why a replica is not kept, by its name.
	Reasons map[string]string
	// NewMirror is true if the last member has failed a request. The kernel sends it no reads until it is in a new table.
	NewMirror bool
	// WhyIfUnusable is the reason to give if the volume cannot go on with Keep.
	WhyIfUnusable string
}

// Decide keeps the members that work. If none works, it keeps those that are most likely to work again.
//
// stoppingNode is the holder's node if that is shutting down, and otherwise empty. The decision then keeps as few members
// as the volume allows, and on other nodes if it can.
func Decide(o *v1alpha1.VolumeMirror, members []Member, stoppingNode string) Decision {
	d := Decision{Reasons: map[string]string{}, WhyIfUnusable: "its replicas cannot be used any more"}
	var usable, working []Member
	for _, m := range members {
		name := m.Leg.Name
		switch {
		case !IsAttachedAs(o, m.Leg, v1alpha1.ReplicaCurrent), !m.HasQueue():
			d.Reasons[name] = "its attachment has ended"
			continue
		case m.Lost != "":
			d.Reasons[name] = m.Lost
			d.WhyIfUnusable = "replica " + name + ": " + m.Lost
			continue
		case m.Away != nil:
			d.Reasons[name] = m.Away.Error()
		case m.Failed():
			d.Reasons[name] = "it has failed a request"
		default:
			working = append(working, m)
		}
		usable = append(usable, m)
	}

	var keep []Member
	if len(working) > 0 {
		var whyNotTheOthers string
		keep, whyNotTheOthers = amongWorking(o, working, stoppingNode)
		for _, m := range working {
			d.Reasons[m.Leg.Name] = whyNotTheOthers
		}
	} else if len(usable) > 0 {
		keep, d.NewMirror = amongBroken(o, members, usable)
	}
	return d.keeping(o, members, keep)
}

// amongWorking keeps all members that work, unless some are asked to leave or the holder's node is going down.
func amongWorking(o *v1alpha1.VolumeMirror, working []Member, stoppingNode string) (keep []Member, whyNotTheOthers string) {
	if staying := notLeaving(o, working); len(staying) > 0 && len(staying) < len(working) {
		return staying, "enough other replicas are current"
	}
	least := max(1, int(o.Spec.MinCurrentReplicas))
	if stoppingNode == "" || len(working) <= least {
		return working, ""
	}
	keep = only(working, func(m Member) bool { return m.Leg.Node != stoppingNode })
	if len(keep) < least {
		keep = working
	}
	return keep[:least], "that node is going down"
}

// notLeaving returns the working members without those that are asked to leave. If that would leave the volume degraded,
// only the replica of a clone (Guest) leaves.
func notLeaving(o *v1alpha1.VolumeMirror, working []Member) []Member {
	staying := only(working, func(m Member) bool { return !o.Status.Replica(m.Leg.Name).Leaving })
	if len(staying) >= int(o.Spec.Replicas) {
		return staying
	}
	return only(working, func(m Member) bool {
		r := o.Status.Replica(m.Leg.Name)
		return !r.Leaving || !r.Guest
	})
}

// amongBroken chooses the members to keep if each usable member is away or has failed a request. With one member left,
// the pod gets that member's errors.
func amongBroken(o *v1alpha1.VolumeMirror, members, usable []Member) (keep []Member, newMirror bool) {
	answersAndHasAllWrites := func(m Member) bool {
		answers := m.Away == nil || m.FailsPersistently
		return answers && m.Health != devmapper.FailedWrite
	}
	if answering := only(usable, answersAndHasAllWrites); len(answering) > 0 {
		return answering[:1], true
	}
	if slices.ContainsFunc(usable, func(m Member) bool { return m.Away != nil }) {
		// I/O waits. Whichever replica comes back first goes on, so all stay Current until then.
		return only(members, func(m Member) bool { return IsCurrent(o, m.Leg) && m.HasQueue() }), false
	}
	return usable[:1], true
}

// DecideDiverged is for a mirror in which a leg has failed a flush. It keeps only the member that the mirror reads
// from, even if that member is away, because no other one is known to have all writes.
func DecideDiverged(o *v1alpha1.VolumeMirror, members []Member, reader Member) Decision {
	d := Decision{Reasons: map[string]string{}, WhyIfUnusable: "the replica that has all writes cannot be used any more"}
	for _, m := range members {
		d.Reasons[m.Leg.Name] = "a replica has failed a flush, and this one may lack writes"
	}
	if !IsCurrent(o, reader.Leg) {
		return d
	}
	return d.keeping(o, members, []Member{reader})
}

// keeping fills in Keep and Drop, and the reason of each Current replica that is no member.
func (d Decision) keeping(o *v1alpha1.VolumeMirror, members, keep []Member) Decision {
	for _, m := range members {
		if slices.ContainsFunc(keep, func(kept Member) bool { return kept.Leg.Name == m.Leg.Name }) {
			d.Keep = append(d.Keep, m.Leg)
		} else {
			d.Drop = append(d.Drop, m)
		}
	}
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		d.Reasons[r.Name] = cmp.Or(d.Reasons[r.Name], "it is not connected")
	}
	return d
}

// DropsUsable reports whether the decision gives up a member that could still carry the volume.
func (d Decision) DropsUsable(o *v1alpha1.VolumeMirror) bool {
	return slices.ContainsFunc(d.Drop, func(m Member) bool { return m.Lost == "" && m.HasQueue() && IsCurrent(o, m.Leg) })
}

// only returns a new slice with the members that match.
func only(members []Member, matches func(Member) bool) []Member {
	return slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return !matches(m) })
}
