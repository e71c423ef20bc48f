package kind

import (
	"sigs.k8s.io/kind/pkg/apis/config/v1alpha4"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// clusterConfig is a cluster of one storage node, as kind makes it by default.
func clusterConfig(image string) *v1alpha4.Cluster {
	return &v1alpha4.Cluster{Nodes: []v1alpha4.Node{{
		Role: v1alpha4.ControlPlaneRole, Image: image, Labels: map[string]string{storageNodeLabel: "true"},
	}}}
}

// storageNodeLabel is in the chart's agent.nodeSelector.
const storageNodeLabel = "storage.distort.io/storage-node"

// builtImageConfig is clusterConfig for the image of prepare.StepKindNode, which has
// etcd as a service, a bridge for kindnet, no CoreDNS, and nft beside kube-proxy.
func builtImageConfig(image string) *v1alpha4.Cluster {
	config := clusterConfig(image)
	config.Networking = v1alpha4.Networking{DisableDefaultCNI: true, PodSubnet: prepare.KindPodSubnet, KubeProxyMode: v1alpha4.NFTablesProxyMode}
	config.KubeadmConfigPatches = []string{
		"kind: ClusterConfiguration\netcd: {external: {endpoints: ['" + prepare.KindEtcd + "']}}",
		"kind: InitConfiguration\nskipPhases: [preflight, addon/coredns]",
	}
	return config
}
