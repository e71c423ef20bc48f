package model

import (
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SeedName is the name of the temporary replica that v1alpha1.MirrorSeed describes, for the volume with this handle.
func SeedName(volume handle.Handle) string {
	return identity.ReplicaName(volume.Name, "seed-"+volume.UID)
}

// IsSeed reports whether the object is such a replica.
func IsSeed(s v1alpha1.Slice) bool {
	volume, replica := v1alpha1.ReplicaOf(s)
	return replica && s.GetName() == SeedName(volume)
}

// Filling reports whether the volume is still being copied from its seed, so that no pod has used it yet.
func (v Volume) Filling() bool {
	if v.Mirror == nil || v.Mirror.Spec.Seed == nil {
		return false
	}
	if v.Mirror.Spec.Seed.Volume != "" {
		return !v1alpha1.MayHoldData(v.Mirror)
	}
	seed := v.Mirror.Status.Replica(SeedName(v.Mirror.VolumeHandle()))
	return seed != nil && seed.State == v1alpha1.ReplicaCurrent
}
