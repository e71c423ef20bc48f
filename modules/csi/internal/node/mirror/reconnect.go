package mirror

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// repairLinks is reconnect for callers that do not need to know which members are lost.
func (v *volume) repairLinks(ctx context.Context, members []policy.Member) error {
	_, err := v.reconnect(ctx, members)
	return err
}

// reconnect connects members again, and returns them with the field Lost set for those that may never be used again.
func (v *volume) reconnect(ctx context.Context, members []policy.Member) ([]policy.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, v.node.Timeout)
	defer cancel()
	s := v.file.Load()
	options := legs.Options{
		Scanned: v.jobs.current() != nil || s.Joining != nil, Alone: len(s.Legs()) == 1, MayPark: v.mayPark(members), Timeouts: v.timeouts(),
	}
	repaired := slices.Clone(members)
	err := async.ForEach(repaired, func(m *policy.Member) (err error) {
		m.Lost, err = v.node.Links.Repair(ctx, &m.Leg, options)
		return err
	})
	return repaired, errors.Join(err, v.saveLegs(repaired))
}

// mayPark is false while a dm-mirror is troubled, because its repair must see the I/O that waits in the members' queues.
func (v *volume) mayPark(members []policy.Member) bool {
	if !slices.ContainsFunc(members, policy.Member.Troubled) {
		return false
	}
	devices, err := v.node.devices.Devices(v.file.Load())
	return err == nil && !devices.Contain(gate.Troubled)
}

// saveLegs saves the portals and keys that members have got from a repair.
func (v *volume) saveLegs(repaired []policy.Member) error {
	s := v.file.Load().Clone()
	for _, m := range repaired {
		if i := slices.IndexFunc(s.Members, func(leg record.Leg) bool { return leg.Name == m.Leg.Name }); i >= 0 {
			s.Members[i] = m.Leg
		}
	}
	if reflect.DeepEqual(s.Members, v.file.Load().Members) {
		return nil
	}
	return v.file.Save(s)
}

// handleOutage is for a volume none of whose members works. It tries to connect the members, and returns them with
// FailsPersistently and Lost set, even with an error. If the only member keeps failing a request, handleOutage fails the
// I/O that waits, so that the pod gets an error.
func (r *reconcile) handleOutage(ctx context.Context) ([]policy.Member, error) {
	probing, cancel := context.WithTimeout(ctx, r.v.node.Timeout)
	defer cancel()
	members := slices.Clone(r.members)
	for i, m := range members {
		members[i].FailsPersistently = m.Refuses && r.v.node.Links.Probe(probing, m.Leg) == nil
	}
	var failing error
	if len(members) == 1 && members[0].FailsPersistently {
		failing = r.v.gate.FailWaiting(r.devices.Gate(r.state), members[0].Queue)
	}
	members, err := r.v.reconnect(ctx, members)
	return members, errors.Join(failing, err)
}
