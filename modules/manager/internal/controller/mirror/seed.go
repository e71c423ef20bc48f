package mirror

import (
	"slices"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A restore or clone that cannot stay beside its source begins with a seed; see v1alpha1.MirrorSeed. The seed is
// an ordinary current replica to the node that copies.

func (p *plan) isSeed(name string) bool {
	return p.Spec.Seed != nil && name == model.SeedName(p.VolumeHandle())
}

func (p *plan) filling() bool {
	return model.Of(p.VolumeMirror).Filling() && !copiedByMirror(p.VolumeMirror)
}

// seedTemplate has the storage of the source, and is reached as the other replicas are.
func (p *plan) seedTemplate() v1alpha1.Slice {
	m, seed := p.DeepCopy(), p.Spec.Seed
	if v := m.Spec.Volume; v != nil {
		v.Pool, v.VolBlockSize, v.Encryption = "", 0, seed.Encryption
	}
	m.Spec.Backend = &v1alpha1.MirrorBackend{Name: seed.Backend, Thin: true}
	v := m.Template()
	v.SetSize(seed.Size)
	model.Place(v, func(at *model.Placement) {
		at.Source, at.Topology = p.GetSource(), model.StorageOf(p.VolumeMirror).Topology
	})
	return v
}

// retireSeed removes the seed once another replica has its data.
func (p *plan) retireSeed() {
	for _, r := range p.members() {
		if p.isSeed(r.Name) && slices.ContainsFunc(p.sources(), func(other *v1alpha1.Replica) bool { return other != r }) {
			p.remove(r, "its data was copied")
		}
	}
}

// setFilling says what the volume waits for. If the seed stays away, distort-csi starts again with another copy of the source.
func (p *plan) setFilling(troubles string) {
	seed := p.Status.Replica(model.SeedName(p.VolumeHandle()))
	p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonCopying, "the data is copied from node "+seed.Node+"; "+troubles)
	if p.expired(seed) {
		p.set(v1alpha1.ConditionExported, false, v1alpha1.ReasonSourceGone, "the source on node "+seed.Node+" was lost during the copy: "+p.unavailable(seed))
	}
}
