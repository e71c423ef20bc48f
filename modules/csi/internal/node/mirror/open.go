package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// Up creates the device of a volume that this node holds by that ID. While the volume has too few current
// replicas for writing it returns ErrAway, and Repair rebuilds them.
func (m *Mirrors) Up(ctx context.Context, h handle.Handle, holder string, params initiator.Params) error {
	return m.with(ctx, h, func(v *volume) error {
		if s := v.state.Load(); s.open() && s.Holder == holder {
			if _, err := v.repair(ctx); err != nil {
				return err
			}
		}
		if s := v.state.Load(); !s.open() || s.Holder != holder {
			if err := retryConflicts(func() error { return v.open(ctx, holder, params, "") }); err != nil {
				return err
			}
			if err := v.converge(ctx); err != nil {
				return err
			}
			if err := v.countForIntact(); err != nil {
				return err
			}
		}
		return v.state.Load().tooFew()
	})
}

// countForIntact is called before anything is written to a new top device. Its counters then show all that those replicas lack.
func (v *volume) countForIntact() error {
	if s := v.state.Load(); len(s.Intact) == 0 || v.writes(s).Area == 0 {
		return nil
	}
	return v.change(func(s *state) {
		s.Absent = map[string]absence{}
		for _, uid := range s.Intact {
			s.Absent[uid] = absence{Flushed: true}
		}
		s.Intact = nil
	})
}

// intactBeside returns the UIDs of the other replicas that have the same data as these, all of it durable.
func intactBeside(o *v1alpha1.VolumeMirror, reached []Leg) (uids []string) {
	for _, r := range o.Status.Replicas {
		if !o.Status.Open && (r.Intact || r.State == v1alpha1.ReplicaCurrent && !has(reached, r.Name)) {
			uids = append(uids, string(r.UID))
		}
	}
	return uids
}

func (s *state) tooFew() error {
	if !s.serves() {
		return fmt.Errorf("%w: %d are current, and the class demands %d for writing", ErrAway, len(s.Members), s.MinCurrent)
	}
	return nil
}

// heldBy reports whether this node is the holder with this ID, and may still record.
func (m *Mirrors) heldBy(o *v1alpha1.VolumeMirror, holder string) bool {
	return o != nil && o.Status.Holder != nil && o.Status.Holder.ID == holder && o.Status.Holder.NodeID == m.NodeID && !o.Status.Holder.Releasing
}

// open connects the current replicas and makes the reachable ones members.
func (v *volume) open(ctx context.Context, holder string, params initiator.Params, front string) error {
	o, err := v.get(ctx, holder)
	if err != nil {
		return err
	}
	if err := v.prepare(ctx, o, params); err != nil {
		return err
	}
	reached, err := v.connect(ctx, v.state.Load().Unused)
	if len(reached) == 0 {
		return errors.Join(fmt.Errorf("%w: no current replica can be reached", ErrAway), err)
	} else if err != nil {
		v.Log.Error(err, "a replica cannot be reached", "volume", v.Name)
	}
	if o, err = v.get(ctx, holder); err != nil {
		return err
	}
	reached = slices.DeleteFunc(reached, func(leg Leg) bool { return !is(o, leg, v1alpha1.ReplicaCurrent) })
	if len(reached) == 0 {
		return fmt.Errorf("%w: the current replicas have just changed", ErrAway)
	}
	var intact []string
	if front == "" {
		intact = intactBeside(o, reached)
	} else if err := v.checkFront(ctx, front, reached[0], o.Status.Size); err != nil {
		return err
	}
	if o.Status.Holder.Published {
		if reached, err = v.recordOpen(ctx, o, reached); err != nil {
			return err
		}
	}
	return v.change(func(s *state) {
		s.Unused = slices.DeleteFunc(s.Unused, func(leg Leg) bool { return has(reached, leg.Name) })
		s.Members, s.Size, s.Generation, s.Front = reached, o.Status.Size, 1, front
		s.Complete, s.Intact = complete(o, reached), intact
	})
}

func (v *volume) get(ctx context.Context, holder string) (*v1alpha1.VolumeMirror, error) {
	o, err := v.Objects.Get(ctx, v.Handle)
	if err == nil && !v.heldBy(o, holder) {
		err = fmt.Errorf("%w: node %s does not hold volume %s by the ID %s any more", ErrNotHolder, v.NodeID, v.Name, holder)
	}
	return o, err
}

// update changes the latest status, as long as this node holds the volume.
func (v *volume) update(ctx context.Context, change func(*v1alpha1.VolumeMirrorStatus)) error {
	return retryConflicts(func() error {
		o, err := v.get(ctx, v.state.Load().Holder)
		if err != nil {
			return err
		}
		change(&o.Status)
		return v.Objects.Update(ctx, o)
	})
}

// prepare saves a state with the legs to connect. It keeps those of an earlier attempt that are still wanted.
func (v *volume) prepare(ctx context.Context, o *v1alpha1.VolumeMirror, params initiator.Params) error {
	h := o.Status.Holder
	s := &state{Volume: v.String(), Holder: h.ID, Published: h.Published, Params: params, MinCurrent: int(o.Spec.MinCurrentReplicas)}
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		if other := v.otherUser(r.Name); other != "" {
			return fmt.Errorf("%w: replica %s is still connected for volume %s", ErrAway, r.Name, other)
		}
		if r.Granted {
			leg, err := v.Objects.Leg(ctx, o, r)
			if err != nil {
				return err
			}
			leg.Params = params
			s.Unused = append(s.Unused, leg)
		}
	}
	old := v.state.Load()
	if old == nil || old.Generation > 0 || slices.ContainsFunc(old.Unused, func(leg Leg) bool { return !is(o, leg, v1alpha1.ReplicaCurrent) }) {
		if err := v.down(ctx); err != nil {
			return err
		}
	}
	// Pods may still have the devices of an earlier stack, which stay dead.
	all, err := v.Mapper.List(prefixOf(v.UID))
	for n := 1; err == nil && s.Top == ""; n++ {
		name := fmt.Sprintf("%s%s-%d", prefixOf(v.UID), h.ID, n)
		if !slices.ContainsFunc(all, func(d devmapper.Device) bool { return strings.HasPrefix(d.Name, name) }) {
			s.Top = name
		}
	}
	if err != nil {
		return err
	}
	return v.save(s)
}

// otherUser names another volume that has this replica as a leg, and will disconnect it: the source of a clone.
func (v *volume) otherUser(replica string) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, other := range v.volumes {
		if s := other.state.Load(); other != v && s != nil && has(s.legs(), replica) {
			return other.Name
		}
	}
	return ""
}

// connect returns the legs that are up, in their order. Once one is, the others get Patience.
func (v *volume) connect(ctx context.Context, legs []Leg) ([]Leg, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	legs = slices.Clone(legs)
	err := forEach(legs, func(leg *Leg) error {
		_, err := v.Links.Up(ctx, leg)
		if leg.Disconnected = err != nil; err == nil {
			time.AfterFunc(v.Patience, cancel)
		}
		return err
	})
	return slices.DeleteFunc(v.nearestFirst(legs), func(leg Leg) bool { return leg.Disconnected }), err
}

// nearestFirst is the order of a mirror. Reads go to the first leg, and cost least on this node.
func (v *volume) nearestFirst(legs []Leg) []Leg {
	return slices.SortedStableFunc(slices.Values(legs), func(a, b Leg) int { return v.distance(a) - v.distance(b) })
}

func (v *volume) distance(leg Leg) int {
	if leg.Node == v.NodeID {
		return 0
	}
	return 1
}

// recordOpen records that writes begin, and which replicas get them. It returns those.
func (v *volume) recordOpen(ctx context.Context, o *v1alpha1.VolumeMirror, reached []Leg) ([]Leg, error) {
	members := reached
	if o.Status.Open {
		// They may differ in writes that were in flight, and reads must not alternate between them. If this node has
		// crashed itself, its own replica has lost its counters.
		crashed := o.Status.Checkpoint != nil && strings.HasPrefix(o.Status.Checkpoint.ID, o.Status.Holder.ID)
		members = reached[max(0, slices.IndexFunc(reached, func(leg Leg) bool { return crashed && leg.Node != v.NodeID })):][:1]
	}
	intact := slices.DeleteFunc(o.Status.In(v1alpha1.ReplicaStale), func(r *v1alpha1.Replica) bool { return !r.Intact })
	for _, r := range slices.Concat(o.Status.In(v1alpha1.ReplicaCurrent), o.Status.In(v1alpha1.ReplicaSyncing), intact) {
		switch {
		case has(members, r.Name):
		case has(reached, r.Name):
			r.Set(v1alpha1.ReplicaStale, "the volume was not stopped in order", time.Now())
		default:
			r.Set(v1alpha1.ReplicaStale, "node "+v.NodeID+" started the volume without it", time.Now())
		}
	}
	o.Status.NoDiscards = o.Status.NoDiscards && !o.Status.Open
	o.Status.Open, o.Status.NeedsRestart = true, false
	return members, v.Objects.Update(ctx, o)
}

func has(legs []Leg, name string) bool {
	return slices.ContainsFunc(legs, func(leg Leg) bool { return leg.Name == name })
}

// is reports whether the leg's replica has this state, and the leg's attachment.
func is(o *v1alpha1.VolumeMirror, leg Leg, state v1alpha1.ReplicaState) bool {
	r := o.Status.Replica(leg.Name)
	return r != nil && r.State == state && r.AttachmentID == leg.AttachmentID
}

// complete reports whether the members are all the replicas that the volume has or should have.
func complete(o *v1alpha1.VolumeMirror, members []Leg) bool {
	return len(members) >= int(o.Spec.Replicas) && !slices.ContainsFunc(o.Status.Replicas, func(r v1alpha1.Replica) bool {
		return !r.Guest && (r.State == v1alpha1.ReplicaSyncing || r.State == v1alpha1.ReplicaStale && r.Node != "" && !r.Leaving)
	})
}
