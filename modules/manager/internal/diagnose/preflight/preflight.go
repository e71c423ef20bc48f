// Package preflight checks the nodes and StorageClasses of a cluster before volumes meet their
// faults. It goes by objects alone: what kubelets and DISTORT's programs have reported.
package preflight

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// Cluster is what is checked.
type Cluster struct {
	// Namespace is the driver's; Pods and their warning Events are those in it.
	Namespace string
	Pods      []corev1.Pod
	Events    []corev1.Event

	Nodes    []corev1.Node
	CSINodes []storagev1.CSINode
	Targets  []v1alpha1.RDMAStorageNode
	Owners   []v1alpha1.StorageNode
	Devices  []v1alpha1.NVMeDevice
	Classes  []storagev1.StorageClass
	Network  network.Settings
	// Stored has the PersistentVolumes by the storage nodes of their replicas.
	Stored map[string][]*corev1.PersistentVolume
	// ClassChecks are by name, and of the classes as they are now.
	ClassChecks map[string]v1alpha1.ClassCheck
}

// Result is the outcome of a check.
type Result string

// Results.
const (
	Passed Result = "ok"
	// Warning: something will not work, which may be intended.
	Warning Result = "warning"
	Failed  Result = "failed"
)

// Finding is one check of one object.
type Finding struct {
	Result Result `json:"result"`
	// Object is "cluster", "node/NAME" or "storageclass/NAME".
	Object  string `json:"object"`
	Check   string `json:"check"`
	Message string `json:"message"`
	// Fix says what to do; absent when the check has passed.
	Fix string `json:"fix,omitempty"`
}

// Report has the findings of the cluster, of each node and of each class, in this order.
type Report struct {
	Findings []Finding `json:"findings"`
}

// Count is the number of findings with this result.
func (r Report) Count(result Result) int {
	n := 0
	for _, f := range r.Findings {
		if f.Result == result {
			n++
		}
	}
	return n
}

// Check checks everything. Before DISTORT is installed that is only the nodes' kernels.
func Check(c *Cluster) Report {
	var r Report
	installed := len(c.Pods) > 0
	c.checkCluster(subject{&r, "cluster"}, installed)
	for i := range c.Nodes {
		node := &c.Nodes[i]
		if os := node.Status.NodeInfo.OperatingSystem; os != "" && os != "linux" {
			continue
		}
		s := subject{&r, "node/" + node.Name}
		checkKernel(s, node)
		if installed {
			c.checkPlugin(s, node)
			c.checkStorageNode(s, node)
			c.checkMultipathd(s, node.Name)
		}
	}
	for i := range c.Classes {
		if class := &c.Classes[i]; installed && class.Provisioner == v1alpha1.DriverName {
			c.checkClass(subject{&r, "storageclass/" + class.Name}, class)
		}
	}
	return r
}

func (c *Cluster) checkCluster(s subject, installed bool) {
	if !installed {
		s.add(Warning, "installation", fmt.Sprintf("namespace %s has no pods of DISTORT, so only kernels are checked", c.Namespace),
			"install the chart and run this again, or name its namespace with --driver-namespace")
		return
	}
	for _, component := range []explain.Component{explain.Manager, explain.CSIController} {
		switch pod := c.podOf(component, ""); {
		case pod == nil:
			s.add(Failed, string(component), "it has no pod", fmt.Sprintf("kubectl -n %s describe deployment distort-%s", c.Namespace, component))
		case c.checkPod(s, string(component), pod):
			s.pass(string(component), "pod "+pod.Name+" is ready")
		}
	}
	hasAgent := c.podOf(explain.Agent, "") != nil
	claimed := slices.ContainsFunc(c.Devices, func(d v1alpha1.NVMeDevice) bool { return d.Status.State == v1alpha1.DeviceClaimed })
	pooled := slices.ContainsFunc(c.Owners, func(o v1alpha1.StorageNode) bool { return len(o.Spec.AuthoritativePoolGUIDs) > 0 })
	switch {
	case !hasAgent:
		s.add(Failed, "storage", "no node runs an agent", "kubectl label node NODE storage.distort.io/storage-node=true, or what the chart's agent.nodeSelector asks for")
	case !claimed && !pooled:
		s.add(Warning, "storage", "no drive is claimed and no pool is declared", "see `kubectl get nvmedevices` and create an NVMeDeviceClaim, or declare a pool in a StorageNode")
	}
}

// subject adds the findings of one object.
type subject struct {
	report *Report
	object string
}

func (s subject) add(result Result, check, message, fix string) {
	s.report.Findings = append(s.report.Findings, Finding{Result: result, Object: s.object, Check: check, Message: message, Fix: fix})
}

func (s subject) pass(check, message string) { s.add(Passed, check, message, "") }

// named finds an object by its name; nil when there is none.
func named[T any, P interface {
	*T
	GetName() string
}](all []T, name string) P {
	for i := range all {
		if p := P(&all[i]); p.GetName() == name {
			return p
		}
	}
	return nil
}
