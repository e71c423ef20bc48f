package guest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Paths of a Kubernetes node's configuration.
const (
	kubeletKubeconfig = "/etc/kubernetes/kubelet.kubeconfig"
	proxyKubeconfig   = "/etc/kubernetes/kube-proxy.kubeconfig"
	clientCAPath      = "/etc/kubernetes/ca.crt"
	kubeletConfig     = "/var/lib/kubelet/config.yaml"
	proxyConfig       = "/etc/kubernetes/kube-proxy.yaml"
	containerdSocket  = "/run/containerd/containerd.sock"
	unitDir           = "/etc/systemd/system/"
)

// SpecInput is what a guest's spec depends on beside its place in the lab.
type SpecInput struct {
	// Kubeconfig is kubelet's, and ProxyKubeconfig is kube-proxy's.
	Kubeconfig, ProxyKubeconfig string
	// ClientCA authenticates those who call kubelet.
	ClientCA string
	// PauseImage holds a pod's namespaces.
	PauseImage string
}

// Spec is a guest of the full lab: a Debian server that boots systemd, with containerd, kubelet and kube-proxy.
func Spec(node layout.Node, all []layout.Node, in SpecInput) guestspec.Spec {
	spec := base(node)
	spec.Systemd = true
	spec.Mounts = append(spec.Mounts, guestspec.Mount{Serial: serialImages, Target: "/var/lib/containerd"})
	spec.Files = slices.Concat(spec.Files, systemFiles(node, all), kubernetesFiles(node, in))
	// This waits for the boot, and fails if one of these units has failed.
	spec.Setup = [][]string{{"systemctl", "start", "multi-user.target", "systemd-modules-load.service", "networking.service", "containerd.service"}}
	return spec
}

// systemFiles configure Debian's own units, and add those of the lab.
func systemFiles(node layout.Node, all []layout.Node) []guestspec.File {
	modules := slices.Concat(modulesOf(node), networkModules)
	return []guestspec.File{
		{Path: "/etc/modules-load.d/lab.conf", Mode: 0o644, Content: strings.Join(modules, "\n") + "\n"},
		{Path: "/etc/sysctl.d/lab.conf", Mode: 0o644, Content: sysctlText},
		{Path: "/etc/network/interfaces", Mode: 0o644, Content: interfaces(node, all)},
		{Path: "/etc/systemd/system.conf.d/lab.conf", Mode: 0o644, Content: managerText},
		{Path: unitDir + "service.d/lab.conf", Mode: 0o644, Content: slowServiceText},
		{Path: unitDir + "system.slice.d/lab.conf", Mode: 0o644, Content: sliceText},
		{Path: unitDir + "multi-user.target.d/lab.conf", Mode: 0o644, Content: wantedText},
		{Path: unitDir + "lab.service", Mode: 0o644, Content: commandServerUnit},
		{Path: unitDir + "tlshd.service", Mode: 0o644, Content: fmt.Sprintf(tlshdUnit, tlshd.After, strings.Join(tlshd.Args, " "))},
	}
}

func kubernetesFiles(node layout.Node, in SpecInput) []guestspec.File {
	return []guestspec.File{
		{Path: "/etc/containerd/config.toml", Mode: 0o644, Content: fmt.Sprintf(containerdText, in.PauseImage)},
		{Path: unitDir + "containerd.service.d/lab.conf", Mode: 0o644, Content: "[Service]\n" + cheapRuntime},
		{Path: "/etc/cni/net.d/10-lab.conflist", Mode: 0o644, Content: fmt.Sprintf(cniText, node.PodCIDR())},
		{Path: clientCAPath, Mode: 0o644, Content: in.ClientCA},
		{Path: kubeletKubeconfig, Mode: 0o600, Content: in.Kubeconfig},
		{Path: kubeletConfig, Mode: 0o600, Content: kubeletText},
		{Path: unitDir + "kubelet.service", Mode: 0o644, Content: fmt.Sprintf(kubeletUnit, node.Address(), labels.Set(node.Labels()))},
		{Path: proxyKubeconfig, Mode: 0o600, Content: in.ProxyKubeconfig},
		{Path: proxyConfig, Mode: 0o644, Content: fmt.Sprintf(proxyText, node.Address())},
		{Path: unitDir + "kube-proxy.service", Mode: 0o644, Content: proxyUnit},
	}
}

// interfaces is the configuration of ifupdown: the guest's address, soft-RoCE, and routes to the other guests' pods.
func interfaces(node layout.Node, all []layout.Node) string {
	lines := []string{
		"auto lo eth0",
		"iface lo inet loopback",
		"iface eth0 inet static",
		fmt.Sprintf("  address %s/%d", node.Address(), layout.PrefixLength),
		"  gateway " + layout.HostAddress,
		"  up test -e /sys/class/infiniband/rxe0 || " + strings.Join(addSoftRoCE, " "),
	}
	for _, route := range podRoutes(node, all) {
		lines = append(lines, "  up ip "+route)
	}
	return strings.Join(lines, "\n") + "\n"
}
