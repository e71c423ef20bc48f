package mirror

import (
	"maps"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// distrust takes a replica out of a checkpoint, which may be nil.
func distrust(c *v1alpha1.Checkpoint, replica string) {
	if c != nil {
		c.Replicas = slices.DeleteFunc(c.Replicas, func(name string) bool { return name == replica })
		maps.DeleteFunc(c.Behind, func(behind, ahead string) bool { return behind == replica || ahead == replica })
	}
}

// baseline is a checkpoint at which the replica that is being rebuilt was equal to a member.
type baseline struct {
	ID   string               `json:"id"`
	Busy []v1alpha1.ByteRange `json:"busy,omitempty"`
	// Member names that one. With Behind, its counters alone say where the two differ.
	Member string `json:"member"`
	Behind bool   `json:"behind,omitempty"`
}

// baselineOf returns nil if the checkpoint says nothing about a replica.
func baselineOf(c *v1alpha1.Checkpoint, members []Leg, replica string) *baseline {
	if c == nil {
		return nil
	}
	if ahead := c.Behind[replica]; has(members, ahead) {
		return &baseline{ID: c.ID, Busy: c.Busy, Member: ahead, Behind: true}
	}
	for _, m := range members {
		if slices.Contains(c.Replicas, m.Name) && slices.Contains(c.Replicas, replica) {
			return &baseline{ID: c.ID, Busy: c.Busy, Member: m.Name}
		}
	}
	return nil
}

// idle returns the ranges of a volume that were not busy.
func (b *baseline) idle(size int64) (ranges []v1alpha1.ByteRange) {
	var from int64
	for _, r := range append(slices.Clip(b.Busy), v1alpha1.ByteRange{Offset: size}) {
		if r.Offset > from {
			ranges = append(ranges, v1alpha1.ByteRange{Offset: from, Length: r.Offset - from})
		}
		from = r.Offset + r.Length
	}
	return ranges
}
