package preflight

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// checkSharing checks what the node needs for shared volumes, if the installation allows them.
func (c *Cluster) checkSharing(s subject, node *corev1.Node, n *storagev1.CSINode) {
	const check = "shared volumes"
	switch {
	case !slices.ContainsFunc(c.Pods, allowsSharing):
	case !slices.Contains(features(n), v1alpha1.FeatureSharedVolumes):
		s.add(Warning, check, "the plugin does not know them", "upgrade the node's plugin")
	case lacksModule(n, v1alpha1.TransportNFS):
		s.add(Failed, check, "the kernel has no module nfsv4, so pods here cannot mount them", installModules(node))
	case slices.Contains(features(n), v1alpha1.FeatureNoNFSServer):
		s.add(Warning, check, "the kernel has no module nfsd, so an NFS server cannot start here",
			installModules(node)+"; or keep the servers off this node with the chart's sharedVolumes.nodeSelector")
	default:
		s.pass(check, "the node can be a client and a server")
	}
}

// allowsSharing recognizes the CSI controller of an installation with sharedVolumes.enabled.
func allowsSharing(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return slices.Contains(c.Env, corev1.EnvVar{Name: "DISTORT_SHARED_VOLUMES", Value: "true"})
	})
}
