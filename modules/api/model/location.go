package model

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Location is a drive or a pool in a node. Either Serial or Pool is set.
type Location struct {
	Node, Serial string
	Pool         v1alpha1.PoolGUID
}

// ID is the serial number or the GUID.
func (l Location) ID() string { return l.Serial + string(l.Pool) }

// Is reports whether a name is that of its node, or its ID.
func (l Location) Is(name string) bool { return name != "" && (name == l.Node || name == l.ID()) }

// Kind is that of the objects that are stored there.
func (l Location) Kind() v1alpha1.VolumeKind {
	if l.Pool != "" {
		return v1alpha1.KindVolume
	}
	return v1alpha1.KindNVMePartition
}

// Noun is "drive" or "pool".
func (l Location) Noun() string {
	if l.Pool != "" {
		return "pool"
	}
	return "drive"
}

// Medium is the noun with the ID, for messages.
func (l Location) Medium() string { return l.Noun() + " " + l.ID() }
