package record

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// ChunkSize is the unit in which a rebuild skips, copies and records its progress.
const ChunkSize = 1 << 20

// Absence describes a replica at the moment when it was given up.
type Absence struct {
	// WriteCache is the one that the replica's leg had.
	WriteCache string `json:"writeCache,omitempty"`
	// Health is the worst error that the replica had answered with.
	Health devmapper.Health `json:"health,omitempty"`
	// Flushed is true if the replica's write cache was empty. It then does not matter which cache the replica has now.
	Flushed bool `json:"flushed,omitempty"`
	// PartialCopy is set if the replica was given up during its rebuild. It also lacks what that rebuild had not copied.
	PartialCopy *Progress `json:"rebuilt,omitempty"`
}

// Joining is the replica that is being rebuilt.
type Joining struct {
	Leg
	// Connected is true once the leg has a queue, and was found fit for the mirror.
	Connected bool     `json:"connected,omitempty"`
	Progress  Progress `json:"progress"`
	// Baseline is nil if the checkpoint says nothing about the replica, or if State.Absent has it as once equal to the members.
	Baseline *Baseline `json:"baseline,omitempty"`
	// CopiedByKernel is set only by version 0.1.0. Such a rebuild is ended, and begins again.
	CopiedByKernel bool `json:"copying,omitempty"`
}

// Progress says which part of a rebuild need not be repeated.
type Progress struct {
	// Offset is where the copy goes on. Below it the replica is equal to the members, except in Unreadable.
	Offset int64 `json:"offset"`
	// Unreadable are the ranges that no member could read, in ascending order.
	Unreadable []v1alpha1.ByteRange `json:"unreadable,omitempty"`
}

// Baseline is a checkpoint at which the replica that is being rebuilt was equal to a member.
type Baseline struct {
	// ID and Busy are those of the checkpoint.
	ID   string               `json:"id"`
	Busy []v1alpha1.ByteRange `json:"busy,omitempty"`
	// Member is the name of the member.
	Member string `json:"member"`
	// Behind is true if the member's counters alone say where the two replicas differ.
	Behind bool `json:"behind,omitempty"`
}
