package apiserver

import "github.com/distort-io/distort/modules/api/v1alpha1"

func securityRefusals() []refusal {
	tls := v1alpha1.Security{Authentication: v1alpha1.AuthenticationRequired, TLS: true}
	return []refusal{
		refuse("TLS without authentication", "spec.security", "tls needs authentication required", partition,
			func(p *v1alpha1.NVMePartition) { p.Spec.Security.TLS = true }),
		refuse("TLS without authentication", "spec.security", "tls needs authentication required", blockVolume,
			func(v *v1alpha1.Volume) { v.Spec.Security.TLS = true }),
		refuse("TLS on SPDK", "spec", "security.tls needs transport tcp and targetBackend kernel", spdkPartition,
			func(p *v1alpha1.NVMePartition) { p.Spec.Security = tls }),
		refuse("TLS over RDMA", "spec", "security.tls needs transport nvme-tcp", blockVolume,
			func(v *v1alpha1.Volume) { v.Spec.Security, v.Spec.Transport = tls, "nvme-rdma" }),
		refuse("LUKS on a dataset", "spec", "security needs type block", nfsVolume, func(v *v1alpha1.Volume) { v.Spec.Security.Encrypted = true }),
		refuse("limits on a dataset", "spec", "ioLimits needs type block", nfsVolume, func(v *v1alpha1.Volume) { v.Spec.IOLimits.ReadIOPS = 10 }),
		keep("spec", "security is immutable", partition, func(p *v1alpha1.NVMePartition) { p.Spec.Security.Encrypted = true }),
		keep("spec", "security is immutable", blockVolume, func(v *v1alpha1.Volume) { v.Spec.Security.Encrypted = true }),
	}
}
