package preflight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// oldestKernel is the first that can export volumes.
var oldestKernel = version.MajorMinor(5, 14)

func checkKernel(s subject, node *corev1.Node) {
	release := node.Status.NodeInfo.KernelVersion
	switch v, err := version.ParseGeneric(release); {
	case err != nil:
		s.add(Warning, "kernel", fmt.Sprintf("kubelet reports version %q", release), "check that the node is up and has Linux "+oldestKernel.String()+" or later")
	case v.LessThan(oldestKernel):
		s.add(Warning, "kernel", fmt.Sprintf("Linux %s is older than %s: unless the distribution has backported the target, it cannot export volumes", release, oldestKernel),
			"upgrade the kernel before this becomes a storage node")
	default:
		s.pass("kernel", "Linux "+release)
	}
}

// kubeletVolume is the chart's name for the plugin's mount of kubelet's folder.
const kubeletVolume = "kubelet"

// checkPlugin checks what pods on the node need to use volumes.
func (c *Cluster) checkPlugin(s subject, node *corev1.Node) {
	const folder = "kubelet folder"
	pod := c.podOf(explain.CSINode, node.Name)
	if pod == nil {
		s.add(Warning, "plugin", "no CSI plugin runs here, so pods here cannot use volumes", "see the chart's csiNode.nodeSelector and csiNode.tolerations")
		return
	}
	dir := hostPathOf(pod, kubeletVolume)
	const setDir = "set the chart's kubeletDir to kubelet's --root-dir; its folder platforms has the values of k0s and microk8s"
	registered := c.registered(node.Name)
	switch {
	case c.mountFailed(pod, kubeletVolume):
		s.add(Failed, folder, dir+" does not exist on the node", setDir)
	case pod.Status.Phase == corev1.PodRunning && registered == nil && restarts(pod) == 0:
		s.add(Failed, folder, "kubelet has not registered the plugin from "+dir,
			setDir+". If it is right, compare the node's network-domain label with the chart's networkDomain")
	case !c.checkPod(s, "plugin", pod):
	case registered == nil:
		s.add(Failed, folder, "kubelet has not registered the plugin from "+dir, setDir)
	default:
		s.pass(folder, "kubelet has registered the plugin from "+dir)
		checkModules(s, node, registered)
		checkHostLVM(s, node)
		c.checkSharing(s, node, registered)
		if slices.Contains(features(registered), v1alpha1.FeatureNoAlignmentGuard) {
			s.add(Failed, "direct I/O", "this kernel does not check the alignment of direct I/O, and has no module raid0 loaded for the guard that does; so a pod can crash the node",
				"install and load the module raid0, and restart the node's CSI plugin")
		}
		if slices.Contains(features(registered), v1alpha1.FeatureModules) && registered.Annotations[v1alpha1.PublicKeyAnnotation] == "" {
			s.add(Warning, "authentication", "the kernel lacks CONFIG_NVME_HOST_AUTH (CONFIG_NVME_AUTH before Linux 6.7), so pods here connect without authentication", withoutAuthentication)
		}
	}
}

func restarts(pod *corev1.Pod) (n int32) {
	for _, c := range pod.Status.ContainerStatuses {
		n += c.RestartCount
	}
	return n
}

// registered is the CSINode of a node that has the driver; nil otherwise.
func (c *Cluster) registered(node string) *storagev1.CSINode {
	n := named(c.CSINodes, node)
	if n == nil || !slices.ContainsFunc(n.Spec.Drivers, func(d storagev1.CSINodeDriver) bool { return d.Name == v1alpha1.DriverName }) {
		return nil
	}
	return n
}

func features(n *storagev1.CSINode) []string {
	return strings.Split(n.Annotations[v1alpha1.NodeFeaturesAnnotation], ",")
}

// lacksModule is false where the plugin does not say.
func lacksModule(n *storagev1.CSINode, t v1alpha1.Transport) bool {
	return slices.Contains(features(n), v1alpha1.FeatureModules) && !slices.Contains(features(n), t.InitiatorModule())
}

const withoutAuthentication = "keep the storage network isolated, and use no class that requires authentication; or use another kernel"

func checkModules(s subject, node *corev1.Node, n *storagev1.CSINode) {
	var has []string
	for _, t := range []v1alpha1.Transport{v1alpha1.TransportTCP, v1alpha1.TransportRDMA, v1alpha1.TransportNFS} {
		if !lacksModule(n, t) {
			has = append(has, t.InitiatorModule())
		}
	}
	switch {
	case !slices.Contains(features(n), v1alpha1.FeatureModules):
		s.add(Warning, "modules", "the plugin does not report them", "upgrade the node's plugin")
	case lacksModule(n, v1alpha1.TransportTCP) && lacksModule(n, v1alpha1.TransportRDMA):
		s.add(Failed, "modules", "the kernel has neither nvme-tcp nor nvme-rdma", installModules(node))
	default:
		s.pass("modules", strings.Join(has, ", "))
	}
}

// spdkTarget is the component label of the pods that run an external nvmf_tgt.
const spdkTarget explain.Component = "spdk"

// checkStorageNode checks a node that is to run an agent.
func (c *Cluster) checkStorageNode(s subject, node *corev1.Node) {
	agent := c.podOf(explain.Agent, node.Name)
	if agent == nil {
		return
	}
	if !checkHugePages(s, node, cmp.Or(c.podOf(spdkTarget, node.Name), agent)) && agent.Spec.NodeName == "" {
		return
	}
	if n := c.registered(node.Name); n != nil && slices.Contains(features(n), v1alpha1.FeatureNoTarget) && named(c.Targets, node.Name) == nil {
		s.add(Failed, "target", "the kernel has no module nvmet, so this node can run pods with volumes but cannot store any",
			installModules(node)+"; if the distribution has none, remove the label storage.distort.io/storage-node")
		return
	}
	if !c.checkPod(s, "agent", agent) && named(c.Targets, node.Name) == nil {
		return
	}
	const narrow = "see the chart's agent.tcpInterface, tcpCIDRs, rdmaInterfaces and rdmaCIDRs, and that nvmet-tcp or nvmet-rdma is loaded"
	target := named(c.Targets, node.Name)
	if target == nil || len(target.Spec.Portals) == 0 {
		s.add(Failed, "addresses", "the agent reports no address to serve volumes on", narrow)
	} else {
		var portals []string
		for _, p := range target.Spec.Portals {
			portals = append(portals, fmt.Sprintf("%s %s port %d", p.Transport, p.Address, p.Port))
		}
		s.pass("addresses", strings.Join(portals, ", "))
	}
	if target != nil {
		checkConditions(s, "rdmastoragenode", node.Name, target.Status.Conditions)
		if why := target.Status.CannotAuthenticate; why != "" {
			s.add(Warning, "target", "it authenticates no host: "+why, withoutAuthentication)
		}
		if managers := target.Spec.VolumeManagers; len(managers) > 0 && !slices.Contains(managers, v1alpha1.VolumeManagerLVMThin) {
			s.add(Warning, "thin volumes", "the module dm_thin_pool is not loaded", "load it; on Talos, list it in machine.kernel.modules")
		}
	}
	if owner := named(c.Owners, node.Name); owner != nil {
		checkConditions(s, "storagenode", node.Name, owner.Status.Conditions)
		c.checkDomains(s, owner)
	}
}

func checkConditions(s subject, resource, name string, all []metav1.Condition) {
	for _, c := range all {
		if c.Status != metav1.ConditionFalse || c.Reason == v1alpha1.ReasonNoUsablePortal {
			continue
		}
		result := Warning
		if c.Type == v1alpha1.ConditionReady && c.Reason != v1alpha1.ReasonDisabled || c.Type == v1alpha1.ConditionSPDKReady {
			result = Failed
		}
		s.add(result, c.Type, c.Reason+": "+c.Message, fmt.Sprintf("kubectl describe %s %s", resource, name))
	}
}

const hugePages corev1.ResourceName = corev1.ResourceHugePagesPrefix + "2Mi"

// checkHugePages reports whether the node has what the pod with SPDK's target asks for.
func checkHugePages(s subject, node *corev1.Node, pod *corev1.Pod) bool {
	var wanted int64
	for _, c := range pod.Spec.Containers {
		limit := c.Resources.Limits[hugePages]
		wanted += limit.Value()
	}
	has := node.Status.Allocatable[hugePages]
	message := fmt.Sprintf("SPDK needs %d MiB, the node has %d", wanted>>20, has.Value()>>20)
	switch {
	case wanted > has.Value():
		s.add(Failed, "huge pages", message, fmt.Sprintf("set the sysctl vm.nr_hugepages to at least %d and restart kubelet", wanted>>21))
		return false
	case wanted > 0:
		s.pass("huge pages", message)
	}
	return true
}
