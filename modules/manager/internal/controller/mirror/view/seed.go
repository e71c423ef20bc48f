package view

import (
	"github.com/distort-io/distort/modules/api/model"
)

// A restore or clone that cannot stay beside its source begins with a seed; see v1alpha1.MirrorSeed. The seed is
// an ordinary current replica to the node that copies.

// IsSeed reports whether the replica is the volume's seed.
func (r Replica) IsSeed() bool {
	m := r.Volume.Mirror
	return m.Spec.Seed != nil && r.Status.Name == model.SeedName(m.VolumeHandle())
}

// Filling returns the seed of a volume that is still being copied from it.
func (v *Volume) Filling() (seed Replica, filling bool) {
	if !model.Of(v.Mirror).Filling() || CopiedByMirror(v.Mirror) {
		return Replica{}, false
	}
	return v.Replica(model.SeedName(v.Mirror.VolumeHandle()))
}
