// Package policy has the decisions of a mirror's holder: which replicas are members, and what a rebuild must copy.
// Its functions do no I/O, and read no clock.
//
//	opening.go       which replicas a volume is opened with
//	members.go       which members stay when some fail or leave
//	joining.go       when a rebuild ends early, and what is remembered of it
//	evidence.go      what a copy may skip
//	checkpoint.go    when a checkpoint is due, and what it says about a replica
//	verification.go  what the result of a comparison changes
package policy

import (
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// HeldBy reports whether a node holds the mirror by this ID, and may still record. o may be nil.
func HeldBy(o *v1alpha1.VolumeMirror, node, holder string) bool {
	if o == nil || o.Status.Holder == nil {
		return false
	}
	h := o.Status.Holder
	return h.ID == holder && h.NodeID == node && !h.Releasing
}

// IsAttachedAs reports whether a leg's replica has this state, and still has the leg's attachment.
func IsAttachedAs(o *v1alpha1.VolumeMirror, leg record.Leg, state v1alpha1.ReplicaState) bool {
	r := o.Status.Replica(leg.Name)
	return r != nil && r.State == state && r.AttachmentID == leg.AttachmentID
}

// IsCurrent reports whether a leg's replica is Current, under whichever attachment.
func IsCurrent(o *v1alpha1.VolumeMirror, leg record.Leg) bool {
	r := o.Status.Replica(leg.Name)
	return r != nil && r.State == v1alpha1.ReplicaCurrent
}

// Complete reports whether the members are all the replicas that the volume has or should have.
func Complete(o *v1alpha1.VolumeMirror, members []record.Leg) bool {
	return len(members) >= int(o.Spec.Replicas) && !slices.ContainsFunc(o.Status.Replicas, isMissing)
}

func isMissing(r v1alpha1.Replica) bool {
	if r.Guest {
		return false
	}
	awaitsRebuild := r.State == v1alpha1.ReplicaStale && r.Node != "" && !r.Leaving
	return awaitsRebuild || r.State == v1alpha1.ReplicaSyncing
}

// NearestFirst puts legs in the order of a dm-mirror's table. Reads go to the first leg, and cost least on the holder's own node,
// and next in its zone.
func NearestFirst(all []record.Leg, node string) []record.Leg {
	distance := func(leg record.Leg) int {
		switch {
		case leg.Node == node:
			return 0
		case leg.SameZone:
			return 1
		}
		return 2
	}
	return slices.SortedStableFunc(slices.Values(all), func(a, b record.Leg) int { return distance(a) - distance(b) })
}
