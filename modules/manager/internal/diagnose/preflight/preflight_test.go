package preflight_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

// Indexes of the pods of ready().
const (
	plugin = iota
	agent
	controller
)

// ready is a cluster of one node in which every check passes.
func ready() *preflight.Cluster {
	node := metav1.ObjectMeta{Name: "a"}
	c := &preflight.Cluster{
		Namespace: v1alpha1.DefaultNamespace,
		Nodes:     []corev1.Node{{ObjectMeta: node, Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{KernelVersion: "6.12.95+deb12-amd64"}}}},
		CSINodes:  []storagev1.CSINode{{ObjectMeta: node, Spec: storagev1.CSINodeSpec{Drivers: []storagev1.CSINodeDriver{{Name: v1alpha1.DriverName}}}}},
		Targets: []v1alpha1.RDMAStorageNode{{ObjectMeta: node, Spec: v1alpha1.RDMAStorageNodeSpec{
			Portals: []v1alpha1.NodePortal{{Portal: v1alpha1.Portal{Transport: v1alpha1.TransportTCP, Address: "10.0.0.1", Port: 4420}}},
		}}},
		Devices: []v1alpha1.NVMeDevice{{Status: v1alpha1.NVMeDeviceStatus{State: v1alpha1.DeviceClaimed}}},
		Classes: []storagev1.StorageClass{
			{ObjectMeta: metav1.ObjectMeta{Name: "fast"}, Provisioner: v1alpha1.DriverName}, {ObjectMeta: metav1.ObjectMeta{Name: "other"}, Provisioner: "other.example"},
		},
		ClassChecks: map[string]v1alpha1.ClassCheck{"fast": {Kind: v1alpha1.KindNVMePartition, Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP}},
	}
	announce(c, "unique-nqns,modules,nvme-tcp")
	for _, component := range []explain.Component{explain.CSINode, explain.Agent, explain.CSIController, explain.Manager} {
		c.Pods = append(c.Pods, corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: string(component), UID: types.UID(component), Labels: map[string]string{explain.ComponentLabel: string(component)}},
			Spec: corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{}}, Volumes: []corev1.Volume{
				{Name: "kubelet", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/var/lib/kubelet"}}},
			}},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
		})
	}
	return c
}

func announce(c *preflight.Cluster, features string) {
	c.CSINodes[0].Annotations = map[string]string{v1alpha1.NodeFeaturesAnnotation: features, v1alpha1.PublicKeyAnnotation: "key"}
}

func TestEachFaultIsNamedOnceWithWhatToDo(t *testing.T) {
	type cluster = preflight.Cluster
	class := func(check v1alpha1.ClassCheck) func(*cluster) {
		return func(c *cluster) { c.ClassChecks["fast"] = check }
	}
	replicated := class(v1alpha1.ClassCheck{Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP, Replicas: 2})
	onTwoNodes := func(c *cluster) {
		replicated(c)
		c.Targets = append(c.Targets, v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: "b"}, Spec: c.Targets[0].Spec})
	}
	for name, tc := range map[string]struct {
		change func(*cluster)
		// want is the start of the only finding that has not passed; fix is in its advice.
		want, fix string
	}{
		"nothing":        {change: func(*cluster) {}},
		"not installed":  {func(c *cluster) { c.Pods = nil }, "warning cluster installation", "install the chart"},
		"no controller":  {func(c *cluster) { c.Pods[controller].Status.Conditions = nil }, "failed cluster csi-controller", "logs"},
		"no agent":       {func(c *cluster) { c.Pods[agent].Labels = nil }, "failed cluster storage", "kubectl label node"},
		"nothing to use": {func(c *cluster) { c.Devices = nil }, "warning cluster storage", "NVMeDeviceClaim"},
		"old kernel":     {func(c *cluster) { c.Nodes[0].Status.NodeInfo.KernelVersion = "5.4.0-150-generic" }, "warning node/a kernel: Linux 5.4.0", "upgrade"},
		"no plugin":      {func(c *cluster) { c.Pods[plugin].Labels = nil }, "warning node/a plugin", "csiNode.nodeSelector"},
		"not registered": {func(c *cluster) { c.CSINodes = nil }, "failed node/a kubelet folder: kubelet has not registered", "kubeletDir"},
		"no such folder": {func(c *cluster) {
			c.Pods[plugin].Status = corev1.PodStatus{Phase: corev1.PodPending}
			c.Events = []corev1.Event{{
				InvolvedObject: corev1.ObjectReference{UID: c.Pods[plugin].UID}, Reason: "FailedMount",
				Message: `MountVolume.SetUp failed for volume "kubelet" : hostPath type check failed: /var/lib/kubelet is not a directory`,
			}}
		}, "failed node/a kubelet folder: /var/lib/kubelet does not exist", "kubeletDir"},
		"an older plugin": {func(c *cluster) { announce(c, "") }, "warning node/a modules", "upgrade"},
		"no modules":      {func(c *cluster) { announce(c, "modules,nfsv4"); c.Classes = nil }, "failed node/a modules", "install the kernel's modules"},
		"no address":      {func(c *cluster) { c.Targets[0].Spec.Portals, c.Classes = nil, nil }, "failed node/a addresses", "agent.tcpInterface"},
		"no target": {func(c *cluster) {
			announce(c, "modules,nvme-tcp,"+v1alpha1.FeatureNoTarget)
			c.Targets, c.Classes = nil, nil
		}, "failed node/a target", "remove the label"},
		"a host without keys":   {func(c *cluster) { delete(c.CSINodes[0].Annotations, v1alpha1.PublicKeyAnnotation) }, "warning node/a authentication", "isolated"},
		"a target without keys": {func(c *cluster) { c.Targets[0].Status.CannotAuthenticate = "why" }, "warning node/a target: it authenticates no host: why", "isolated"},
		"no thin pools": {func(c *cluster) {
			c.Targets[0].Spec.VolumeManagers = []v1alpha1.VolumeManager{v1alpha1.VolumeManagerLVM}
		}, "warning node/a thin volumes", "Talos"},
		"no huge pages": {func(c *cluster) {
			c.Pods[agent].Spec = corev1.PodSpec{
				Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{"hugepages-2Mi": resource.MustParse("512Mi")}}}},
				Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
					NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Values: []string{"a"}}}}},
				}}},
			}
		}, "failed node/a huge pages: SPDK needs 512 MiB, the node has 0", "at least 256"},
		"SPDK is down": {func(c *cluster) {
			c.Targets[0].Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionSPDKReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonTargetUnavailable}}
		}, "failed node/a SPDKReady: TargetUnavailable", "describe rdmastoragenode a"},
		"class not checked": {func(c *cluster) { c.ClassChecks = nil }, "warning storageclass/fast parameters", "again"},
		"misspelt":          {class(v1alpha1.ClassCheck{ParameterError: "transprot"}), "failed storageclass/fast parameters: transprot", "create it again"},
		"mount option": {
			class(v1alpha1.ClassCheck{Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP, MountOptionError: "soft"}),
			"failed storageclass/fast mount options: soft", "kubectl edit",
		},
		"secrets": {
			class(v1alpha1.ClassCheck{Backend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP, SecretError: "provisioner-secret-name"}),
			"failed storageclass/fast secrets: provisioner-secret-name", "csiController.secrets",
		},
		"no pool": {
			class(v1alpha1.ClassCheck{Kind: v1alpha1.KindVolume, Transport: v1alpha1.TransportTCP}),
			"warning storageclass/fast storage: no storage node serves zfs over tcp", "declare a pool",
		},
		"replicas":                {change: func(c *cluster) { onTwoNodes(c); announce(c, "modules,nvme-tcp,mirror") }},
		"replicas on one node":    {replicated, "warning storageclass/fast storage: its 2 replicas need as many storage nodes", "add a storage node"},
		"a node cannot mirror":    {onTwoNodes, "warning storageclass/fast modules: its volumes need dm-mirror", "restart"},
		"a node lacks its module": {func(c *cluster) { announce(c, "modules,nvme-rdma") }, "warning storageclass/fast modules: its volumes need nvme-tcp", "restart"},
	} {
		t.Run(name, func(t *testing.T) {
			c := ready()
			tc.change(c)
			var got, fix string
			for _, f := range preflight.Check(c).Findings {
				if f.Result != preflight.Passed {
					got, fix = got+string(f.Result)+" "+f.Object+" "+f.Check+": "+f.Message+"\n", f.Fix
				}
			}
			if !strings.HasPrefix(got, tc.want) || strings.Count(got, "\n") != min(len(tc.want), 1) || !strings.Contains(fix, tc.fix) {
				t.Errorf("got %s%s\nwant %s, and %q", got, fix, tc.want, tc.fix)
			}
		})
	}
}
