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

// repairLinks connects members again. It sets the field Lost of those that may never be used again.
func (v *volume) repairLinks(ctx context.Context, members []policy.Member) error {
	ctx, cancel := context.WithTimeout(ctx, v.node.Timeout)
	defer cancel()
	s := v.file.Load()
	options := legs.Options{Scanned: v.jobs.current() != nil || s.Joining != nil, Alone: len(s.Legs()) == 1, MayPark: v.mayPark(members)}
	err := async.ForEach(members, func(m *policy.Member) (err error) {
		m.Lost, err = v.node.Links.Repair(ctx, &m.Leg, options)
		return err
	})
	return errors.Join(err, v.saveLegs(members))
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

// revive is for a volume none of whose members works. It finds the members that will never serve a request that waits,
// and tries to connect the others. If such a member is the only one, the pod gets its error.
func (r *reconcile) revive(ctx context.Context) (err error) {
	probing, cancel := context.WithTimeout(ctx, r.v.node.Timeout)
	defer cancel()
	for i, m := range r.members {
		r.members[i].FailsPersistently = m.Refuses && r.v.node.Links.Probe(probing, m.Leg) == nil
	}
	if len(r.members) == 1 && r.members[0].FailsPersistently {
		err = r.v.gate.FailWaiting(r.devices.Gate(r.state), r.members[0].Queue)
	}
	return errors.Join(err, r.v.repairLinks(ctx, r.members))
}
