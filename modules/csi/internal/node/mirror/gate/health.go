package gate

import (
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// healthOf returns the health of a dm-mirror's legs, without the failed read that has made a joining leg write-only.
func healthOf(d devmapper.Device) [devmapper.MaxLegs]devmapper.Health {
	if hasJoiningLeg(d) && d.Health[0] == devmapper.FailedRead {
		d.Health[0] = devmapper.Healthy
	}
	return d.Health
}

// Health returns the worst error that a queue has passed on to one of the dm-mirrors.
func (all Devices) Health(queue blockdev.Number) (worst devmapper.Health) {
	for _, d := range all {
		if i := slices.Index(d.Mirror.Used(), queue); i >= 0 {
			worst = max(worst, healthOf(d)[i])
		}
	}
	return worst
}

// Troubled reports whether a device is a dm-mirror that may hold or refuse I/O until it gets another table. Only an error
// from a leg causes that. A lost link does not, because the leg's queue holds the I/O; see policy.Member.Troubled.
func Troubled(d devmapper.Device) bool {
	health := healthOf(d)
	if d.Mirror.Tracks {
		health[1] = devmapper.Healthy // version 0.1.0 has made this leg fail on purpose
	}
	hasFailedLeg := health != [devmapper.MaxLegs]devmapper.Health{}
	return Diverged(d) || (hasFailedLeg && !stuck(d))
}

// Diverged reports whether a device is a dm-mirror in which a leg has failed a flush. The kernel then declares all legs
// healthy again, and acknowledges writes that it has sent only to the leg that it reads from. So the failure shows as an
// event that no leg's health explains, or for a moment as a failed write that belongs to no region.
func Diverged(d devmapper.Device) bool {
	if d.Target != devmapper.Mirror || inherited(d) {
		return false
	}
	explained := 1 // the event at the mirror's start, which may also have come too early to be counted
	for _, health := range d.Health {
		if health != devmapper.Healthy {
			explained++
		}
	}
	if hasJoiningLeg(d) && d.Health[0] == devmapper.FailedWrite {
		explained++ // the failed write hides the failed read that has made the leg write-only
	}
	failedOutsideRegions := d.Equal == d.Regions && slices.Contains(d.Health[:], devmapper.FailedWrite)
	return d.Events > explained || failedOutsideRegions
}

// Unjudged returns a dm-mirror that has diverged, and for which the state has not yet chosen the member that goes on.
func (all Devices) Unjudged(s *record.State) (mirror devmapper.Device, found bool) {
	return all.find(func(d devmapper.Device) bool { return isUnjudged(s, d) })
}

func isUnjudged(s *record.State, d devmapper.Device) bool {
	return Diverged(d) && !slices.Contains(s.Judged, d.Name)
}
