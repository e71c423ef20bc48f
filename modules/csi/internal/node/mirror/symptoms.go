package mirror

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Symptoms are what one round of the monitor has seen of one mirror.
type Symptoms struct {
	// Text is a fingerprint, and no message. It changes whenever Repair may have work.
	Text string
	// Stalled is true if the I/O of pods may wait.
	Stalled bool
	// CanFailOver is true if the I/O waits for a leg that a working member can stand in for.
	CanFailOver bool
	// Diverged is true if writes are acknowledged that only one replica has, until a repair closes the gate.
	Diverged bool
	// Settled is true if the last repair has left nothing to do.
	Settled bool
	// Requests grows with the requests that the legs have ended. It is zero if they are not counted.
	Requests int64
}

// LegSurvey returns the symptoms of a leg's link, its queue, and whether it has a path that serves.
type LegSurvey func(record.Leg) (text string, queue devmapper.Device, serves bool)

// Symptoms returns the symptoms of each mirror that this node has or holds. It must be called every few seconds, since it
// also measures how fast the legs are, and lets read-ahead into parked queues.
func (m *Mirrors) Symptoms(all devmapper.Devices, ofLeg LegSurvey) map[handle.Handle]Symptoms {
	volumes := m.node.volumes.list()
	found := make(map[handle.Handle]Symptoms, len(volumes))
	for _, v := range volumes {
		if s := v.file.Load(); s != nil {
			found[v.handle] = (&survey{v: v, state: s}).run(all, ofLeg)
		}
	}
	for h, o := range m.node.Objects.Held() {
		symptoms := found[h]
		symptoms.Text += "version " + o.ResourceVersion
		found[h] = symptoms
	}
	return found
}

// survey collects the symptoms of one volume.
type survey struct {
	v     *volume
	state *record.State
	text  []byte
	found Symptoms
	// hasLostLeg is true if I/O waits for a leg that is away, is too slow or has failed a request, or for a failover that
	// has not ended. waits is true if I/O waits for another reason.
	hasLostLeg, hasWorkingMember, waits bool
	// anyParked is true if a queue is parked. refused is true if a device above a queue holds a request that the queue has refused.
	anyParked, refused bool
}

func (u *survey) run(all devmapper.Devices, ofLeg LegSurvey) Symptoms {
	s := u.state
	u.hasLostLeg = s.FailingOver()
	u.waits = !s.Serves()
	u.add("generation", s.Generation, len(s.Dropped), len(s.Unused))
	allLegs := s.Legs()
	u.surveyLegs(allLegs, ofLeg)
	u.surveyDevices(all.With(s.Top))
	if s.Front != "" {
		u.surveyDevices(all.With(s.Front))
	}
	if u.anyParked && u.refused {
		go u.v.gate.AdmitReadAhead()
	}
	if j := u.v.jobs.current(); j != nil {
		u.add(fmt.Sprint(j.purpose, j.ended(), j.meter.Percent(s.Size) > 0, j.compared.Load() != nil))
	}

	stalled := u.hasLostLeg || u.waits
	needsCheckpoint := s.Checkpointed != s.Generation && s.Complete && len(allLegs) != 1
	u.found.Text = string(u.text)
	u.found.Stalled = s.Published && stalled
	u.found.CanFailOver = s.Published && u.hasLostLeg && u.hasWorkingMember
	u.found.Settled = u.v.idle.Load() && !stalled && !needsCheckpoint
	return u.found
}

func (u *survey) surveyLegs(all []record.Leg, ofLeg LegSurvey) {
	s := u.state
	samples, works := map[string]devmapper.Activity{}, map[string]bool{}
	for _, leg := range all {
		text, queue, serves := ofLeg(leg)
		u.add(text)
		works[leg.AttachmentID] = serves && queue.FailedPaths < devmapper.Paths
		if queue.Parked {
			u.anyParked = true
		}
		if queue.Stacked() && queue.FailedPaths > 0 {
			u.refused = true
		}
		if !serves || len(all) == 1 {
			continue
		}
		if activity, err := u.v.node.Mapper.Activity(queue.Number); err == nil {
			samples[leg.AttachmentID] = activity
			u.found.Requests += 1 + activity.Reads + activity.Writes + activity.Discards
		}
	}
	u.v.pace.Note(s, time.Now(), samples)
	for i, leg := range s.Active() {
		if !works[leg.AttachmentID] || u.v.pace.Slow(leg) != nil {
			u.add("away", i)
			u.hasLostLeg = true
		} else if record.Has(s.Members, leg.Name) {
			u.hasWorkingMember = true
		}
	}
}

func (u *survey) surveyDevices(devices devmapper.Devices) {
	for _, d := range devices {
		cannotHold := gate.CanQueue(d) && !d.Queueing
		if d.FailedPaths > 0 || cannotHold {
			u.waits = true
		}
		if d.FailedPaths > 0 && u.anyParked {
			u.refused = true
			d.FailedPaths = 0 // the text stays the same, because a repair for each reader would load the API server
		}
		u.add("device", d.Events, int(d.Equal), d.FailedPaths, int(slices.Max(d.Health[:])))
		if gate.Troubled(d) {
			u.hasLostLeg = true
		}
		if gate.Diverged(d) {
			u.found.Diverged = true
		}
	}
}

// add appends to the text without fmt, since a node does this for each volume every few seconds.
func (u *survey) add(what string, numbers ...int) {
	u.text = append(u.text, what...)
	for _, n := range numbers {
		u.text = strconv.AppendInt(append(u.text, ' '), int64(n), 10)
	}
	u.text = append(u.text, ';')
}
