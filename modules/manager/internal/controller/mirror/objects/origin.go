package objects

import (
	"cmp"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// InheritSettings returns a copy of a mirror with the limits and attributes that its origin has now, if they differ.
// The mirror got those of an earlier time, and distort-csi changes the origin until the mirror has taken it over.
// The origin may be nil. It must have been read from the API server, after the mirror.
func InheritSettings(m *v1alpha1.VolumeMirror, origin v1alpha1.Slice) (updated *v1alpha1.VolumeMirror, outdated bool) {
	if !m.AwaitsOrigin() || origin == nil || view.IsOwned(origin) {
		return nil, false
	}
	limits := v1alpha1.IOLimitsOf(origin)
	attributes := origin.GetAttributes()
	if backend.Of(origin) != backend.Of(m) {
		// The volume changes its backend. The pod's node takes over those limits of SPDK that it can enforce.
		limits.ReadMiBps = cmp.Or(attributes.RateLimits.ReadMiBps, limits.ReadMiBps)
		limits.WriteMiBps = cmp.Or(attributes.RateLimits.WriteMiBps, limits.WriteMiBps)
		attributes = m.GetAttributes()
	}
	if limits == v1alpha1.IOLimitsOf(m) && attributes == m.GetAttributes() {
		return nil, false
	}
	updated = m.DeepCopy()
	updated.SetAttributes(attributes)
	v1alpha1.SetIOLimits(updated, limits)
	return updated, true
}
