package mirror

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// member is a leg as it was observed.
type member struct {
	Leg
	Link
	// health shows the errors that its queue passes on, such as "no space" or a medium error.
	health devmapper.Health
	// hopeless: its queue holds a request that it fails again and again, while it serves others.
	hopeless bool
	// lost is why it may never be used again. It is known only after an attempt to repair the link.
	lost string
}

func (m member) reachable() bool { return m.Away == nil && m.Queue.Name != "" }

func (m member) failed() bool { return m.health != devmapper.Healthy }

func (m member) troubled() bool { return !m.reachable() || m.failed() }

// absence takes the errors that its queue has kept from the mirror for failed writes.
func (m member) absence() absence {
	if m.Queue.FailedPaths == devmapper.Paths {
		m.health = devmapper.FailedWrite
	}
	return absence{WriteCache: m.WriteCache, Health: m.health}
}

func (v *volume) observe(s *state) (members []member, all devices, err error) {
	if all, err = v.devicesOf(s); err != nil {
		return nil, nil, err
	}
	for _, leg := range s.Members {
		m, err := v.observeLeg(leg, all)
		if err != nil {
			return nil, nil, err
		}
		members = append(members, m)
	}
	return members, all, nil
}

func (v *volume) observeLeg(leg Leg, all devices) (member, error) {
	link, err := v.Links.Observe(leg)
	link.Away = cmp.Or(link.Away, v.pace.slow(leg))
	return member{Leg: leg, Link: link, health: all.health(link.Queue.Number)}, err
}

// decision says which members stay. Each of them has all acknowledged writes, so any choice is safe
// that leaves one, and that does not rely on a lost cache.
type decision struct {
	keep []Leg
	drop []member
	// reasons are why, by the name of the replica.
	reasons map[string]string
	// reset: the last member has failed a request. A mirror sends it no more reads until it gets a new table.
	reset bool
	// failure is why none can stay.
	failure string
}

// current reports whether the leg's replica is, under whichever attachment.
func current(o *v1alpha1.VolumeMirror, leg Leg) bool {
	r := o.Status.Replica(leg.Name)
	return r != nil && r.State == v1alpha1.ReplicaCurrent
}

// decide keeps the members that work. With a leaving node it keeps as few as it may, on other nodes if it can.
func decide(o *v1alpha1.VolumeMirror, members []member, leaving string) decision {
	d := decision{reasons: map[string]string{}, failure: "its replicas cannot be used any more"}
	var usable, working []member
	for _, m := range members {
		switch {
		case !is(o, m.Leg, v1alpha1.ReplicaCurrent), m.Queue.Name == "":
			d.reasons[m.Name] = "its attachment has ended"
		case m.lost != "":
			d.reasons[m.Name], d.failure = m.lost, "replica "+m.Name+": "+m.lost
		case m.Away != nil:
			d.reasons[m.Name], usable = m.Away.Error(), append(usable, m)
		case m.failed():
			d.reasons[m.Name], usable = "it has failed a request", append(usable, m)
		default:
			d.reasons[m.Name], usable, working = "that node is going down", append(usable, m), append(working, m)
		}
	}
	keep, least := working, max(1, int(o.Spec.MinCurrentReplicas))
	intact := slices.IndexFunc(usable, func(m member) bool { return (m.Away == nil || m.hopeless) && m.health != devmapper.FailedWrite })
	staying := slices.DeleteFunc(slices.Clone(working), func(m member) bool { return o.Status.Replica(m.Name).Leaving })
	if len(staying) < int(o.Spec.Replicas) { // only a guest leaves a degraded volume
		staying = slices.DeleteFunc(slices.Clone(working), func(m member) bool { return o.Status.Replica(m.Name).Leaving && o.Status.Replica(m.Name).Guest })
	}
	switch {
	case len(staying) < len(working) && len(staying) > 0:
		keep = staying
		for _, m := range working {
			d.reasons[m.Name] = "enough other replicas are current"
		}
	case len(working) > least && leaving != "":
		if keep = slices.DeleteFunc(slices.Clone(working), func(m member) bool { return m.Node == leaving }); len(keep) < least {
			keep = working
		}
		keep = keep[:least]
	case len(working) > 0, len(usable) == 0:
	case intact >= 0:
		keep, d.reset = usable[intact:][:1], true
	case slices.ContainsFunc(usable, func(m member) bool { return m.Away != nil }):
		// I/O waits. Whichever comes back first goes on, so all stay current until then.
		keep = slices.DeleteFunc(slices.Clone(members), func(m member) bool { return !current(o, m.Leg) || m.Queue.Name == "" })
	default:
		keep, d.reset = usable[:1], true
	}
	return d.keeping(o, members, keep)
}

// decideDiverged keeps the one member that has all writes, even if it is away.
func decideDiverged(o *v1alpha1.VolumeMirror, members []member, reader member) decision {
	d := decision{reasons: map[string]string{}, failure: "the replica that has all writes cannot be used any more"}
	for _, m := range members {
		d.reasons[m.Name] = "a replica has failed a flush, and this one may lack writes"
	}
	if !current(o, reader.Leg) {
		return d
	}
	return d.keeping(o, members, []member{reader})
}

func (d decision) keeping(o *v1alpha1.VolumeMirror, members, keep []member) decision {
	for _, m := range members {
		if slices.ContainsFunc(keep, func(kept member) bool { return kept.Name == m.Name }) {
			d.keep = append(d.keep, m.Leg)
		} else {
			d.drop = append(d.drop, m)
		}
	}
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		d.reasons[r.Name] = cmp.Or(d.reasons[r.Name], "it is not connected")
	}
	return d
}
