package apiserver

import "github.com/distort-io/distort/modules/api/v1alpha1"

type aMirror = v1alpha1.VolumeMirror

func mirror() *aMirror {
	return &aMirror{Spec: v1alpha1.VolumeMirrorSpec{Replicas: 2, Partition: &partition().Spec}}
}

func onPools(m *aMirror) { m.Spec.Partition, m.Spec.Volume = nil, &blockVolume().Spec }

func mirrorRefusals() []refusal {
	const oneKind, counts = "exactly one of partition and volume must be set", "replicas and minCurrentReplicas are immutable"
	return []refusal{
		refuse("no kind of replicas", "spec", oneKind, mirror, func(m *aMirror) { m.Spec.Partition = nil }),
		refuse("both kinds of replicas", "spec", oneKind, mirror, func(m *aMirror) { m.Spec.Volume = &blockVolume().Spec }),
		refuse("one replica", "spec.replicas", "greater than or equal to 2", mirror, func(m *aMirror) { m.Spec.Replicas = 1 }),
		refuse("too many must be current", "spec", "minCurrentReplicas must not be above replicas", mirror, func(m *aMirror) { m.Spec.MinCurrentReplicas = 3 }),
		keep("spec", "the kind of the replicas is immutable", mirror, onPools),
		keep("spec", counts, mirror, func(m *aMirror) { m.Spec.Replicas = 3 }),
		keep("spec.partition", "transport is immutable", mirror, func(m *aMirror) { m.Spec.Partition.Transport = v1alpha1.TransportRDMA }),
	}
}

func mirrorAcceptances() []acceptance {
	return []acceptance{
		accept("on drives", mirror),
		accept("on pools", mirror, onPools),
		allow("expansion", mirror, func(m *aMirror) { m.SetSize(128 * mib) }),
		allow("verification", mirror, func(m *aMirror) { m.Spec.Verify = "now" }),
	}
}
