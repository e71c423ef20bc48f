package preflight

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// ubuntuMetaPackages bring the extra modules of each new kernel. The keys are the ends of the kernels' releases.
var ubuntuMetaPackages = map[string]string{
	"generic": "linux-image-extra-virtual",
	"aws":     "linux-modules-extra-aws",
	"azure":   "linux-modules-extra-azure",
	"gcp":     "linux-modules-extra-gcp",
}

// installModules says how a node gets the modules of NVMe-oF. The node is nil if its object is gone.
func installModules(node *corev1.Node) string {
	const restart = ", then restart the node's plugin"
	if node == nil || !strings.HasPrefix(node.Status.NodeInfo.OSImage, "Ubuntu") {
		return "install the kernel's modules" + restart
	}
	info := node.Status.NodeInfo
	flavor := info.KernelVersion[strings.LastIndex(info.KernelVersion, "-")+1:]
	meta, known := ubuntuMetaPackages[flavor]
	if !known {
		meta = "its meta package"
	}
	return fmt.Sprintf("install linux-modules-extra-%s, and %s to keep the modules after a kernel update%s", info.KernelVersion, meta, restart)
}

// checkHostLVM warns of Talos, which activates volume groups without asking udev, so our rules do not stop it.
// No object shows the node's lvm.conf.
func checkHostLVM(s subject, node *corev1.Node) {
	if strings.HasPrefix(node.Status.NodeInfo.OSImage, "Talos") {
		s.add(Warning, "host LVM", "Talos activates volume groups inside raw volumes unless its lvm.conf has a global_filter, which this check cannot see",
			"set global_filter in /etc/lvm/lvm.conf with machine.files, as docs/operations/install.md shows; if that is done, ignore this warning")
	}
}
