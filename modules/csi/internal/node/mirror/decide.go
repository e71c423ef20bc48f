package mirror

import (
	"cmp"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// member is a leg as it was observed.
type member struct {
	Leg
	Link
	// failed: it has answered with an error that its queue passes on, such as "no space" or a medium error.
	failed bool
	// lost is why it may never be used again. It is known only after an attempt to repair the link.
	lost string
}

func (m member) reachable() bool { return m.Away == nil && m.Queue.Name != "" }

func (m member) troubled() bool { return !m.reachable() || m.failed }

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

func (m *Mirrors) observeLeg(leg Leg, all devices) (member, error) {
	link, err := m.Links.Observe(leg)
	return member{Leg: leg, Link: link, failed: link.Queue.Name != "" && all.failed(link.Queue.Number)}, err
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

// decide keeps the members that work. With a leaving node it keeps one, on another node if it can.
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
		case m.failed:
			d.reasons[m.Name], usable = "it has failed a request", append(usable, m)
		default:
			d.reasons[m.Name], usable, working = "that node is going down", append(usable, m), append(working, m)
		}
	}
	keep := working
	staying := slices.DeleteFunc(slices.Clone(working), func(m member) bool { return o.Status.Replica(m.Name).Leaving })
	switch {
	case len(staying) < len(working) && len(staying) >= int(o.Spec.Replicas):
		keep = staying
		for _, m := range working {
			d.reasons[m.Name] = "enough other replicas are current"
		}
	case len(working) > 1 && leaving != "":
		keep = working[max(0, slices.IndexFunc(working, func(m member) bool { return m.Node != leaving })):][:1]
	case len(working) > 0, len(usable) == 0:
	case slices.ContainsFunc(usable, func(m member) bool { return m.Away != nil }):
		// I/O waits. Whichever comes back first goes on, so all stay current until then.
		keep = slices.DeleteFunc(slices.Clone(members), func(m member) bool { return !current(o, m.Leg) || m.Queue.Name == "" })
	default:
		keep, d.reset = usable[:1], true
	}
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
