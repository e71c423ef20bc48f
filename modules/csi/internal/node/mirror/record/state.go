// Package record says what the devices of a mirror should be, and keeps that in a file. The plugin writes the file
// before it changes a device, so the next plugin can finish whatever a killed one has begun.
//
// The JSON of these types is a released format: add fields, and never rename one.
package record

import (
	"cmp"
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// State is what the devices of one mirror should be. A State that was saved is never modified; see File.Change.
type State struct {
	// Volume is the volume's handle.
	Volume string `json:"volume"`
	// Holder is the ID by which this node holds the volume.
	Holder string `json:"holder"`
	// Published is true if pods may use the volume. Otherwise it has no devices but its legs.
	Published bool `json:"published,omitempty"`
	// Params are those of the legs. They never have a timeout, with which a leg's queue would not hold I/O.
	Params initiator.Params `json:"params"`
	// ClassParams are Params with the timeouts of the volume's class. They are nil if the class waits for ever, and in a
	// state of version 0.2.0.
	ClassParams *initiator.Params `json:"classParams,omitempty"`
	// Top is the name of the gate, unless there is a Front. The names of the devices below the gate begin with Top.
	Top string `json:"top"`
	// Front is the device that pods had before the mirror was put under it, if any. It serves as the gate.
	Front string `json:"front,omitempty"`
	// Generation grows with each change of the members or of the size. It is 0 until the volume is open.
	Generation int   `json:"generation"`
	Size       int64 `json:"size"`
	// SectorSize is the least that the gate gets, in bytes. If it is 0, the gate gets that of its first legs.
	SectorSize int `json:"sectorSize,omitempty"`
	// MinCurrent is how many members must have a write before it is acknowledged.
	MinCurrent int `json:"minCurrent"`
	// Complete is true while no replica is missing.
	Complete bool `json:"complete,omitempty"`
	// Checkpointed is the generation in which the last checkpoint was taken.
	Checkpointed int `json:"checkpointed,omitempty"`
	// Judged names the diverged dm-mirrors for which the member that goes on was chosen. Their other legs are given up.
	Judged []string `json:"judged,omitempty"`

	// Members are the legs of the Current replicas. There are none until the volume is open.
	Members []Leg `json:"members,omitempty"`
	// Joining is the replica that is being rebuilt, or nil.
	Joining *Joining `json:"joining,omitempty"`
	// Dropped are legs that were given up. The I/O that waits for them goes to the members.
	Dropped []Leg `json:"dropped,omitempty"`
	// Unused are legs that carry no I/O of pods, yet or any more. Their I/O fails.
	Unused []Leg `json:"unused,omitempty"`

	// Absent has the replicas since whose loss the gate has counted all writes. The key is the replica's UID.
	Absent map[string]Absence `json:"absent,omitempty"`
	// Recovered has the UIDs of the replicas that a node without a pod has made Stale after a holder's crash. They
	// may differ from the member, but only in writes that were not flushed.
	Recovered []string `json:"recovered,omitempty"`
	// Uncounted is the devmapper.Writes.Uncounted of the gate when it began to count for Absent. Counters with another
	// value have lost a write. It is nil in a state of version 0.2.0, whose counters therefore prove nothing.
	Uncounted *int64 `json:"uncounted,omitempty"`
}

// GateName returns the name of the device that pods use.
func (s *State) GateName() string { return cmp.Or(s.Front, s.Top) }

// Open reports whether the volume has members. s may be nil.
func (s *State) Open() bool { return s != nil && len(s.Members) > 0 }

// Serves reports whether writes of pods may be acknowledged.
func (s *State) Serves() bool { return s.Published && len(s.Members) >= s.MinCurrent }

// PodsWait reports whether pods wait for a rebuild, because the volume has too few members.
func (s *State) PodsWait() bool { return s.Published && !s.Serves() }

// Joined reports whether the replica that is being rebuilt gets the writes of the pods. Such a replica is no member yet.
func (s *State) Joined() bool { return s.Joining != nil && s.Joining.Connected && s.Serves() }

// FailingOver reports whether a leg that was given up is still connected.
func (s *State) FailingOver() bool {
	return slices.ContainsFunc(s.Dropped, func(leg Leg) bool { return !leg.Disconnected })
}

// Active returns the legs that get the writes of the pods, in the order of the dm-mirror's table.
func (s *State) Active() []Leg {
	if s.Joined() {
		return append([]Leg{s.Joining.Leg}, s.Members...)
	}
	return s.Members
}

// Legs returns all legs, whatever their role.
func (s *State) Legs() []Leg {
	all := slices.Concat(s.Members, s.Dropped, s.Unused)
	if s.Joining != nil {
		all = append(all, s.Joining.Leg)
	}
	return all
}

// EndJoin gives up the leg of the replica that is being rebuilt, if there is one.
func (s *State) EndJoin() {
	switch {
	case s.Joined():
		s.Generation++
		s.Dropped = append(s.Dropped, s.Joining.Leg)
	case s.Joining != nil:
		s.Unused = append(s.Unused, s.Joining.Leg)
	}
	s.Joining = nil
}

// EndAllLegs makes all legs unused, so that the volume is not open any more.
func (s *State) EndAllLegs() {
	s.Unused = s.Legs()
	s.Members, s.Dropped, s.Joining = nil, nil, nil
}

// Clone returns a copy that may be modified.
func (s *State) Clone() *State {
	c := *s
	c.Judged = slices.Clone(s.Judged)
	c.Members = slices.Clone(s.Members)
	c.Dropped = slices.Clone(s.Dropped)
	c.Unused = slices.Clone(s.Unused)
	c.Recovered = slices.Clone(s.Recovered)
	c.Absent = maps.Clone(s.Absent)
	if s.Joining != nil {
		c.Joining = new(*s.Joining)
	}
	return &c
}
