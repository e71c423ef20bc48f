// Package guest describes and runs the lab's machines.
package guest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Serials of a guest's virtio disks.
const (
	serialRoot   = "lab-root"
	serialLab    = "lab-programs"
	serialImages = "lab-images"
)

// Paths of the daemon for TLS handshakes.
const (
	tlshdConfig = "/etc/tlshd.conf"
	tlshdDir    = "/opt/lab/tlshd"
)

// tlshd needs a module that a kernel without TLS for NVMe never has.
var tlshd = guestspec.Service{
	Name: "tlshd", After: "/sys/module/nvme_keyring",
	Args: []string{tlshdDir + "/ld-linux-x86-64.so.2", "--library-path", tlshdDir, tlshdDir + "/tlshd", "--stderr", "--config", tlshdConfig},
}

var addSoftRoCE = []string{"rdma", "link", "add", "rxe0", "type", "rxe", "netdev", "eth0"}

// Modules every node loads: initiator, soft-RoCE, file systems.
var nodeModules = []string{"overlay", "rdma_rxe", "nvme-tcp", "nvme-rdma", "configfs", "ext4", "xfs", "loop"}

// Modules of pod networks.
var networkModules = []string{
	"bridge", "br_netfilter", "veth", "nf_tables", "nft_compat", "nft_chain_nat", "xt_MASQUERADE", "xt_comment",
	"xt_conntrack", "xt_mark", "xt_addrtype", "xt_nat", "xt_tcpudp",
}

// Modules of a storage node.
var targetModules = []string{"nvme", "nvmet", "nvmet-tcp", "nvmet-rdma"}

// modulesOf returns the modules that a guest loads at its boot in both labs.
func modulesOf(node layout.Node) []string {
	if node.Role == layout.Storage {
		return slices.Concat(nodeModules, targetModules)
	}
	return slices.Clone(nodeModules)
}

// base is what the guests of both labs have.
func base(node layout.Node) guestspec.Spec {
	return guestspec.Spec{
		Name:   node.Name,
		Root:   serialRoot,
		Mounts: []guestspec.Mount{{Serial: serialLab, Target: "/opt/lab", ReadOnly: true}},
		Binds:  []guestspec.Bind{{Source: "/opt/lab/modules", Target: "/lib/modules"}},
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
		},
	}
}

// FastSpec is a guest of the fast lab. It reads the layers of images from the host, and
// starts the containers that the host tells it to.
func FastSpec(node layout.Node, all []layout.Node) guestspec.Spec {
	spec := base(node)
	spec.Files = append(spec.Files, guestspec.File{Path: ipBatch, Mode: 0o644, Content: ipCommands(node, all)})
	spec.Modules = append(modulesOf(node), "9pnet_virtio", "9p")
	spec.Setup = [][]string{
		{"ip", "-batch", ipBatch},
		addSoftRoCE,
		{"mount", "-t", "configfs", "configfs", "/sys/kernel/config"},
		{"/lib/systemd/systemd-udevd", "--daemon"},
		{"udevadm", "trigger", "--action=add", "--subsystem-match=block", "--subsystem-match=nvme"},
		{"mkdir", "-p", guestspec.ImagesDir, "/var/lib/kubelet/plugins_registry"},
		// A layer never changes, so the guest may cache all of it.
		{"mount", "-t", "9p", "-o", "ro,trans=virtio,version=9p2000.L,cache=loose,msize=512000", serialImages, guestspec.ImagesDir},
	}
	spec.Services = []guestspec.Service{tlshd}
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
	return strings.Join(append(commands, podRoutes(node, all)...), "\n") + "\n"
}

// podRoutes returns the commands of ip that add the routes to the other guests' pods.
func podRoutes(node layout.Node, all []layout.Node) []string {
	var commands []string
	for _, other := range all {
		if other.Name != node.Name {
			commands = append(commands, "route add "+other.PodCIDR()+" via "+other.Address())
		}
	}
	return commands
}
