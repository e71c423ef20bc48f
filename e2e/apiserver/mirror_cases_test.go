package apiserver

import "github.com/distort-io/distort/modules/api/v1alpha1"

type aMirror = v1alpha1.VolumeMirror

func mirror() *aMirror {
	return &aMirror{Spec: v1alpha1.VolumeMirrorSpec{Replicas: 2, Partition: &partition().Spec}}
}

func onPools(m *aMirror) { m.Spec.Partition, m.Spec.Volume = nil, &blockVolume().Spec }

func mirrorRefusals() []refusal {
	const oneKind = "exactly one of partition and volume must be set"
	return []refusal{
		refuse("no kind of replicas", "spec", oneKind, mirror, func(m *aMirror) { m.Spec.Partition = nil }),
		refuse("both kinds of replicas", "spec", oneKind, mirror, func(m *aMirror) { m.Spec.Volume = &blockVolume().Spec }),
		refuse("four replicas", "spec.replicas", "less than or equal to 3", mirror, func(m *aMirror) { m.Spec.Replicas = 4 }),
		refuse("a key that another backend would drop", "spec", "a volume that ZFS encrypts cannot get another backend, which would store it in plain text", mirror, func(m *aMirror) {
			onPools(m)
			m.Spec.Volume.Encryption, m.Spec.Backend = &v1alpha1.Encryption{SecretName: "key"}, &v1alpha1.MirrorBackend{Name: "lvm"}
		}),
		refuse("too many must be current", "spec", "minCurrentReplicas must not be above replicas", mirror, func(m *aMirror) { m.Spec.MinCurrentReplicas = 3 }),
		keep("spec", "the kind of the replicas is immutable", mirror, onPools),
		keep("spec", "minCurrentReplicas is immutable", mirror, func(m *aMirror) { m.Spec.MinCurrentReplicas = 2 }),
		keep("spec", "origin is immutable", mirror, func(m *aMirror) { m.Spec.Origin = "another" }),
		keep("spec", "seed is immutable", mirror, func(m *aMirror) { m.Spec.Seed = &v1alpha1.MirrorSeed{Backend: "zfs", Size: mib} }),
		keep("spec.partition", "transport is immutable", mirror, func(m *aMirror) { m.Spec.Partition.Transport = v1alpha1.TransportRDMA }),
	}
}

func mirrorAcceptances() []acceptance {
	return []acceptance{
		accept("on drives", mirror),
		accept("on pools", mirror, onPools),
		allow("expansion", mirror, func(m *aMirror) { m.SetSize(128 * mib) }),
		allow("fewer replicas", mirror, func(m *aMirror) { m.Spec.Replicas = 1 }),
		allow("migration", mirror, func(m *aMirror) {
			m.Spec.Backend, m.Spec.Migration = &v1alpha1.MirrorBackend{Name: "zfs"}, &v1alpha1.Migration{Replica: "a"}
		}),
		allow("verification", mirror, func(m *aMirror) { m.Spec.Verify = "now" }),
	}
}
