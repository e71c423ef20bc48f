// Package guest describes and runs the lab's machines.
package guest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Serials of a guest's virtio disks.
const (
	serialRoot   = "lab-root"
	serialLab    = "lab-programs"
	serialImages = "lab-images"
)

// Paths of a node's configuration.
const (
	kubeconfigPath   = "/etc/kubernetes/kubelet.kubeconfig"
	clientCAPath     = "/etc/kubernetes/ca.crt"
	kubeletConfig    = "/var/lib/kubelet/config.yaml"
	containerdConfig = "/etc/containerd/config.toml"
	tlshdConfig      = "/etc/tlshd.conf"
	tlshdDir         = "/opt/lab/tlshd"
	containerdSocket = "/run/containerd/containerd.sock"
)

// Modules every node loads: initiator, soft-RoCE, file systems.
var nodeModules = []string{"overlay", "rdma_rxe", "nvme-tcp", "nvme-rdma", "configfs", "ext4", "xfs", "loop"}

// Modules of pod networks.
var networkModules = []string{
	"bridge", "br_netfilter", "veth", "nf_tables", "nft_compat", "nft_chain_nat", "xt_MASQUERADE", "xt_comment",
	"xt_conntrack", "xt_mark", "xt_addrtype", "xt_nat", "xt_tcpudp",
}

// Modules of a storage node.
var targetModules = []string{"nvme", "nvmet", "nvmet-tcp", "nvmet-rdma"}

// SpecInput is what a guest's spec depends on beside its place in the lab.
type SpecInput struct {
	// Kubeconfig is kubelet's.
	Kubeconfig string
	// ClientCA authenticates those who call kubelet.
	ClientCA string
	// PauseImage holds a pod's namespaces.
	PauseImage string
}

// base is what the guests of both labs have.
func base(node layout.Node, all []layout.Node) guestspec.Spec {
	spec := guestspec.Spec{
		Name:    node.Name,
		Root:    serialRoot,
		Mounts:  []guestspec.Mount{{Serial: serialLab, Target: "/opt/lab", ReadOnly: true}},
		Binds:   []guestspec.Bind{{Source: "/opt/lab/modules", Target: "/lib/modules"}},
		Modules: slices.Clone(nodeModules),
		Files: []guestspec.File{
			{Path: "/etc/machine-id", Mode: 0o444, Content: node.MachineID() + "\n"},
			{Path: "/etc/hostname", Mode: 0o644, Content: node.Name + "\n"},
			{Path: "/etc/hosts", Mode: 0o644, Content: "127.0.0.1 localhost\n" + node.Address() + " " + node.Name + "\n"},
			{Path: "/etc/resolv.conf", Mode: 0o644, Content: "# the lab has no name server\n"},
			{Path: "/etc/nvme/hostid", Mode: 0o644, Content: node.HostID() + "\n"},
			{Path: "/etc/nvme/hostnqn", Mode: 0o644, Content: "nqn.2014-08.org.nvmexpress:uuid:" + node.HostID() + "\n"},
			// nfs-common has udev start nfsrahead for each new block device, which is slow on an emulated node with many mounts.
			{Path: "/etc/udev/rules.d/99-nfs.rules", Mode: 0o644, Content: "# the lab leaves NFS its default readahead\n"},
			// A kernel that has this checksum as a module refuses the RDMA link without it.
			{Path: "/etc/modprobe.d/lab.conf", Mode: 0o644, Content: "softdep rdma_rxe pre: crc32_generic\n"},
			{Path: tlshdConfig, Mode: 0o644, Content: "[authenticate]\nkeyrings=.nvme\n"},
			{Path: ipBatch, Mode: 0o644, Content: ipCommands(node, all)},
		},
		Setup: [][]string{
			{"ip", "-batch", ipBatch},
			{"rdma", "link", "add", "rxe0", "type", "rxe", "netdev", "eth0"},
			{"mount", "-t", "configfs", "configfs", "/sys/kernel/config"},
			{"/lib/systemd/systemd-udevd", "--daemon"},
			{"udevadm", "trigger", "--action=add", "--subsystem-match=block", "--subsystem-match=nvme"},
		},
		Services: []guestspec.Service{
			// A kernel without TLS for NVMe never has that module.
			{Name: "tlshd", After: "/sys/module/nvme_keyring", Args: []string{tlshdDir + "/ld-linux-x86-64.so.2", "--library-path", tlshdDir, tlshdDir + "/tlshd", "--stderr", "--config", tlshdConfig}},
		},
	}
	if node.Role == layout.Storage {
		spec.Modules = append(spec.Modules, targetModules...)
	}
	return spec
}

// FastSpec is a guest of the fast lab. It reads the layers of images from the host, and
// starts the containers that the host tells it to.
func FastSpec(node layout.Node, all []layout.Node) guestspec.Spec {
	spec := base(node, all)
	spec.Modules = append(spec.Modules, "9pnet_virtio", "9p")
	spec.Setup = append(spec.Setup,
		[]string{"mkdir", "-p", guestspec.ImagesDir, "/var/lib/kubelet/plugins_registry"},
		// A layer never changes, so the guest may cache all of it.
		[]string{"mount", "-t", "9p", "-o", "ro,trans=virtio,version=9p2000.L,cache=loose,msize=512000", serialImages, guestspec.ImagesDir},
	)
	return spec
}

// Spec is a guest of the full lab: a Kubernetes node with containerd and kubelet.
func Spec(node layout.Node, all []layout.Node, in SpecInput) guestspec.Spec {
	spec := base(node, all)
	spec.Mounts = append(spec.Mounts, guestspec.Mount{Serial: serialImages, Target: "/var/lib/containerd"})
	spec.Modules = append(spec.Modules, networkModules...)
	spec.Sysctls = []guestspec.Sysctl{
		{Name: "net/ipv4/ip_forward", Value: "1"},
		// Packets between pods of one node are switched, not filtered.
		{Name: "net/bridge/bridge-nf-call-iptables", Value: "1"},
	}
	spec.Files = append(spec.Files, []guestspec.File{
		{Path: kubeconfigPath, Mode: 0o600, Content: in.Kubeconfig},
		{Path: clientCAPath, Mode: 0o644, Content: in.ClientCA},
		{Path: kubeletConfig, Mode: 0o600, Content: kubeletText},
		{Path: containerdConfig, Mode: 0o644, Content: fmt.Sprintf(containerdText, in.PauseImage)},
		{Path: "/etc/cni/net.d/10-lab.conflist", Mode: 0o644, Content: fmt.Sprintf(cniText, node.PodCIDR())},
	}...)
	// There is no kube-proxy: two rules send the API server's service address where it listens.
	for _, chain := range []string{"OUTPUT", "PREROUTING"} {
		spec.Setup = append(spec.Setup, []string{"iptables", "-w", "-t", "nat", "-A", chain, "-d", layout.ServiceVIP, "-p", "tcp", "--dport", "443",
			"-j", "DNAT", "--to-destination", fmt.Sprintf("%s:%d", layout.HostAddress, layout.APIPort)})
	}
	spec.Services = append(services(node), spec.Services...)
	return spec
}

// ipBatch holds the commands of ip: one process for all of them.
const ipBatch = guestspec.RunDir + "/ip.batch"

// ipCommands set up the guest's interface, and routes to the other guests' pods.
func ipCommands(node layout.Node, all []layout.Node) string {
	commands := []string{
		"link set lo up",
		"link set eth0 up",
		fmt.Sprintf("addr add %s/%d dev eth0", node.Address(), layout.PrefixLength),
		"route add default via " + layout.HostAddress,
	}
	for _, other := range all {
		if other.Name != node.Name {
			commands = append(commands, "route add "+other.PodCIDR()+" via "+other.Address())
		}
	}
	return strings.Join(commands, "\n") + "\n"
}

// cheapRuntime spares an emulated CPU what Go's runtime does for latency:
// preemption by signals, and collection of a heap that is small anyway.
var cheapRuntime = []string{"GODEBUG=asyncpreemptoff=1", "GOGC=400"}

func services(node layout.Node) []guestspec.Service {
	return []guestspec.Service{
		{Name: "containerd", Env: cheapRuntime, Args: []string{"/opt/lab/bin/containerd", "--config", containerdConfig}},
		{Name: "kubelet", Env: cheapRuntime, After: containerdSocket, Args: []string{"/opt/lab/bin/kubelet",
			"--config=" + kubeletConfig, "--kubeconfig=" + kubeconfigPath,
			"--hostname-override=" + node.Name, "--node-ip=" + node.Address(), "--node-labels=" + labels.Set(node.Labels()).String(), "--housekeeping-interval=60s", "--v=2"}},
	}
}
