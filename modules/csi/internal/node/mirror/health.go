package mirror

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// healthOf returns that of a mirror's legs, without the failed read by which a joining leg was blinded.
func healthOf(d devmapper.Device) [devmapper.MaxLegs]devmapper.Health {
	if strings.HasSuffix(d.Name, roleJoin) && d.Health[0] == devmapper.FailedRead {
		d.Health[0] = devmapper.Healthy
	}
	return d.Health
}

// health is the worst that a queue has done to one of these mirrors.
func (all devices) health(queue blockdev.Number) (worst devmapper.Health) {
	for _, d := range all {
		if i := slices.Index(d.Mirror.Used(), queue); i >= 0 {
			worst = max(worst, healthOf(d)[i])
		}
	}
	return worst
}

// troubled reports whether a device is a mirror that may hold or refuse I/O until it gets another table.
func troubled(d devmapper.Device) bool {
	health := healthOf(d)
	if d.Mirror.Tracks {
		health[1] = devmapper.Healthy
	}
	return diverged(d) || !stuck(d) && health != [devmapper.MaxLegs]devmapper.Health{}
}

// diverged reports whether a leg has failed a flush. The kernel then declares all legs healthy again, and
// acknowledges writes that it has sent only to the leg that it reads from.
func diverged(d devmapper.Device) bool {
	if d.Target != devmapper.Mirror || inherited(d) {
		return false
	}
	unexplained := d.Events - 1 // the one at its start may have come too early to be counted
	for _, health := range d.Health {
		if health != devmapper.Healthy {
			unexplained--
		}
	}
	if strings.HasSuffix(d.Name, roleJoin) && d.Health[0] == devmapper.FailedWrite {
		unexplained-- // that hides the failed read by which it was blinded
	}
	return unexplained > 0 || d.Equal == d.Regions && slices.Contains(d.Health[:], devmapper.FailedWrite)
}

func (s *state) unjudged(d devmapper.Device) bool {
	return diverged(d) && !slices.Contains(s.Judged, d.Name)
}

// reader finds the member that a mirror reads from. Its status does not say, so this reads a block and
// watches whose queue gets the request. That works for a member that is away too.
func (v *volume) reader(ctx context.Context, mirror devmapper.Device, members []member) (found member, err error) {
	if len(members) == 1 || !slices.Contains(mirror.Health[:len(mirror.Mirror.Used())], devmapper.Healthy) {
		return firstRead(mirror, members), nil
	}
	if slices.ContainsFunc(members, func(m member) bool { return m.Queue.Parked }) {
		return found, errAgain // it would not count the request; the next attempt finds it resumed
	}
	ctx, cancel := context.WithTimeout(ctx, v.Patience)
	defer cancel()
	before := make([]devmapper.Activity, len(members))
	for i, m := range members {
		if before[i], err = v.Mapper.Activity(m.Queue.Number); err != nil {
			return found, err
		}
	}
	go func() { _ = v.withDisk(ctx, mirror.Path, func(disk Disk) error { return readBlock(disk, 0) }) }() // only its way counts
	err = poll(ctx, func() (bool, error) {
		asked := 0
		for i, m := range members {
			now, err := v.Mapper.Activity(m.Queue.Number)
			if err != nil {
				return false, err
			}
			if now.Reads > before[i].Reads || !m.reachable() && now.InFlight > before[i].InFlight {
				found, asked = m, asked+1
			}
		}
		if asked > 1 {
			return false, errAgain
		}
		return asked == 1, nil
	})
	if err != nil {
		return found, fmt.Errorf("find the replica that has all writes: %w", err)
	}
	return found, nil
}

// firstRead returns the member that a mirror has read from first. A rebuilt one may have got ahead of it in the list.
func firstRead(mirror devmapper.Device, members []member) member {
	legs := mirror.Mirror.Used()
	if strings.HasSuffix(mirror.Name, roleJoin) {
		legs = legs[1:]
	}
	for _, leg := range legs {
		if i := slices.IndexFunc(members, func(m member) bool { return m.Queue.Number == leg }); i >= 0 {
			return members[i]
		}
	}
	return members[0]
}
