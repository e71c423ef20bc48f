package gate

import (
	"context"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// FindReader returns the member that a dm-mirror reads from. The device's status does not say, so this reads a block and
// watches whose queue gets the request. That also works for a member that is away.
func (n *Node) FindReader(ctx context.Context, mirror devmapper.Device, members []policy.Member) (policy.Member, error) {
	hasHealthyLeg := slices.Contains(mirror.Health[:len(mirror.Mirror.Used())], devmapper.Healthy)
	if len(members) == 1 || !hasHealthyLeg {
		return firstReader(mirror, members), nil
	}
	if slices.ContainsFunc(members, func(m policy.Member) bool { return m.Queue.Parked }) {
		return policy.Member{}, legs.ErrChanged // a parked queue would not count the request; the next attempt finds it resumed
	}
	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()
	before, err := activities(n.Mapper, members)
	if err != nil {
		return policy.Member{}, err
	}
	go func() {
		// Only the way of the request counts, and not its result.
		_ = disk.Use(ctx, n.Disks, mirror.Path, func(d disk.Disk) error { return disk.ReadBlock(d, 0) })
	}()
	var asked []policy.Member
	err = async.Poll(ctx, func() (bool, error) {
		now, err := activities(n.Mapper, members)
		if err != nil {
			return false, err
		}
		asked = withNewRead(members, before, now)
		if len(asked) > 1 {
			return false, legs.ErrChanged
		}
		return len(asked) == 1, nil
	})
	if err != nil {
		return policy.Member{}, fmt.Errorf("find the replica that has all writes: %w", err)
	}
	return asked[0], nil
}

func activities(mapper devmapper.Mapper, members []policy.Member) (all []devmapper.Activity, _ error) {
	for _, m := range members {
		activity, err := mapper.Activity(m.Queue.Number)
		if err != nil {
			return nil, err
		}
		all = append(all, activity)
	}
	return all, nil
}

// withNewRead returns the members whose queue has served a read, or holds a further request because its replica is away.
func withNewRead(members []policy.Member, before, now []devmapper.Activity) (found []policy.Member) {
	for i, m := range members {
		holdsIt := !m.Reachable() && now[i].InFlight > before[i].InFlight
		if now[i].Reads > before[i].Reads || holdsIt {
			found = append(found, m)
		}
	}
	return found
}

// firstReader returns the member that a dm-mirror has read from at its start. A replica that was rebuilt since then may
// come before that member in the list.
func firstReader(mirror devmapper.Device, members []policy.Member) policy.Member {
	queues := mirror.Mirror.Used()
	if hasJoiningLeg(mirror) {
		queues = queues[1:]
	}
	for _, queue := range queues {
		if i := slices.IndexFunc(members, func(m policy.Member) bool { return m.Queue.Number == queue }); i >= 0 {
			return members[i]
		}
	}
	return members[0]
}
