package mirror

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Symptoms are what a round has seen of one mirror.
type Symptoms struct {
	// Text changes whenever Repair may have work.
	Text string
	// Stalled: the I/O of pods may wait. CanFailOver: it waits for a leg that a working member can stand in for.
	Stalled, CanFailOver bool
	// Diverged: until a repair closes the gate, writes are acknowledged that only one replica has.
	Diverged bool
	// Settled: the last repair has left nothing to do.
	Settled bool
	// Requests grows with those that the legs have ended. It is zero if they are not counted.
	Requests int64
}

// LegSurvey returns the symptoms of a leg's link, its queue, and whether it has a path that serves.
type LegSurvey func(Leg) (text string, queue devmapper.Device, serves bool)

// Symptoms returns those of each mirror that this node has or holds. It must be called every few seconds, since it
// also measures how fast the legs are, and lets read-ahead into parked queues.
func (m *Mirrors) Symptoms(all devmapper.Devices, ofLeg LegSurvey) map[handle.Handle]Symptoms {
	volumes := m.all()
	found := make(map[handle.Handle]Symptoms, len(volumes))
	for _, v := range volumes {
		if s := v.state.Load(); s != nil {
			own := all.With(s.Top)
			if s.Front != "" {
				own = append(own, all.With(s.Front)...)
			}
			found[v.Handle] = v.symptoms(s, own, ofLeg)
		}
	}
	for h, o := range m.Objects.Held() {
		symptoms := found[h]
		symptoms.Text += "version " + o.ResourceVersion
		found[h] = symptoms
	}
	return found
}

func (v *volume) symptoms(s *state, own devmapper.Devices, ofLeg LegSurvey) (found Symptoms) {
	var text []byte
	add := func(what string, numbers ...int) {
		text = append(text, what...)
		for _, n := range numbers {
			text = strconv.AppendInt(append(text, ' '), int64(n), 10)
		}
		text = append(text, ';')
	}
	add("generation", s.Generation, len(s.Dropped), len(s.Unused))
	legs, samples, works := s.legs(), map[string]devmapper.Activity{}, map[string]bool{}
	anyParked, refused := false, false
	for _, leg := range legs {
		link, queue, serves := ofLeg(leg)
		works[leg.AttachmentID] = serves && queue.FailedPaths < devmapper.Paths
		anyParked, refused = anyParked || queue.Parked, refused || queue.Stacked() && queue.FailedPaths > 0
		if add(link); serves && len(legs) > 1 {
			if activity, err := v.Mapper.Activity(queue.Number); err == nil {
				samples[leg.AttachmentID] = activity
				found.Requests += 1 + activity.Reads + activity.Writes + activity.Discards
			}
		}
	}
	v.pace.note(s, time.Now(), samples)
	lost, spare, waits := s.failingOver(), false, !s.serves()
	for i, leg := range s.active() {
		if !works[leg.AttachmentID] || v.pace.slow(leg) != nil {
			add("away", i)
			lost = true
		} else if has(s.Members, leg.Name) {
			spare = true
		}
	}
	for _, d := range own {
		if anyParked && d.FailedPaths > 0 {
			d.FailedPaths, refused, waits = 0, true, true // a repair for each reader would load the API server
		}
		add("device", d.Events, int(d.Equal), d.FailedPaths, int(slices.Max(d.Health[:])))
		lost, found.Diverged = lost || troubled(d), found.Diverged || diverged(d)
		waits = waits || d.FailedPaths > 0 || queues(d) && !d.Queueing
	}
	if anyParked && refused {
		go v.admitReadAhead()
	}
	if j := v.job.Load(); j != nil {
		add(fmt.Sprint(j.purpose, j.ended(), percentOf(j.offset.Load(), s.Size) > 0))
	}
	found.Text, found.Stalled, found.CanFailOver = string(text), s.Published && (lost || waits), s.Published && lost && spare
	found.Settled = v.hasSettled.Load() && !lost && !waits && (s.Checkpointed == s.Generation || !s.Complete || len(legs) == 1)
	return found
}
