package standin

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// heartbeat is how often a node's Lease is renewed.
const heartbeat = 3 * time.Second

// statusReport is how often a node's status is written although it has not changed. kubelet's default is five minutes.
const statusReport = 30 * time.Second

// Machine is a guest, or the node that is not emulated.
type Machine struct {
	Name, Address string
	Labels        map[string]string
	Taints        []corev1.Taint
	// Guest runs commands on it.
	Guest *guestexec.Client
	// Boot waits until the machine is set up. The context that it returns ends when the machine is off.
	Boot func(context.Context) (context.Context, error)
	// Answers reports whether it can be reached now.
	Answers func(context.Context) bool
	// Bridge gets a port for each pod that wants a network of its own. A machine without one routes PodCIDR instead.
	// That costs an emulated guest time, so there only pods that declare a port get a network.
	Bridge  string
	PodCIDR netip.Prefix
}

// node is the state of one Machine.
type node struct {
	*cluster
	Machine
	// boot lasts from the Node's registration until the machine is off.
	boot context.Context
	// silent is set while the machine does not answer. kubelet could not report anything then.
	silent bool
	plugin *plugin
	// inUse are the volumes that pods want or that may be staged, by their name in the Node's status.
	inUse map[string]*volume
	// reporting orders the writes of inUse to the Node.
	reporting sync.Mutex
	// networks counts the pod networks so far.
	networks int
}

func (n *node) run(ctx context.Context) {
	retry(ctx, "serve node "+n.Name, func() error {
		boot, err := n.Boot(ctx)
		if err != nil {
			return err
		}
		if retry(boot, "register node "+n.Name, func() error { return n.register(boot) }) {
			n.change(func() { n.boot, n.silent = boot, false })
		}
		if n.Bridge == "" {
			go n.keepProxying(boot)
		}
		for ; boot.Err() == nil; pause(boot, heartbeat) {
			retry(boot, "report node "+n.Name, func() error { return n.beat(boot) })
		}
		return boot.Err()
	})
}

// up waits until the node runs, and returns its boot.
func (n *node) up(ctx context.Context) (boot context.Context, err error) {
	err = n.until(ctx, func() bool {
		boot = n.boot
		return boot != nil && boot.Err() == nil && !n.silent
	})
	return boot, err
}

// persist repeats a step until it succeeds, across reboots.
func (n *node) persist(ctx context.Context, what string, step func(boot context.Context) error) {
	retry(ctx, what, func() error {
		boot, err := n.up(ctx)
		if err != nil {
			return err
		}
		return step(boot)
	})
}

func (n *node) beat(boot context.Context) error {
	answers := n.Answers(boot)
	if n.change(func() { n.silent = !answers }); !answers {
		return nil
	}
	if err := n.reportStatus(boot); err != nil {
		return err
	}
	leases := n.Client.CoordinationV1().Leases(corev1.NamespaceNodeLease)
	lease, err := leases.Get(boot, n.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		lease, err = leases.Create(boot, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: n.Name}}, metav1.CreateOptions{})
	}
	if err != nil {
		return err
	}
	lease.Spec = coordinationv1.LeaseSpec{HolderIdentity: &n.Name, LeaseDurationSeconds: new(int32(40)), RenewTime: new(metav1.NowMicro())}
	_, err = leases.Update(boot, lease, metav1.UpdateOptions{})
	return err
}

// reportStatus registers a node that is not Ready, and otherwise repeats its status from time to time. Kubernetes
// relies on that: after an attach has failed, it takes the volume to be in use until the Node is next written.
func (n *node) reportStatus(boot context.Context) error {
	object, err := n.nodes.Get(n.Name)
	if err != nil || !isReady(object) {
		return n.register(boot)
	}
	if time.Since(object.Status.Conditions[0].LastHeartbeatTime.Time) < statusReport {
		return nil
	}
	patch := fmt.Appendf(nil, `{"status":{"conditions":[{"type":"Ready","lastHeartbeatTime":%q}]}}`, time.Now().UTC().Format(time.RFC3339))
	_, err = n.Client.CoreV1().Nodes().PatchStatus(boot, n.Name, patch)
	return err
}

func isReady(node *corev1.Node) bool {
	return len(node.Status.Conditions) > 0 && node.Status.Conditions[0].Status == corev1.ConditionTrue
}

// register creates Node and CSINode unless they exist, and reports the node as Ready.
func (n *node) register(boot context.Context) error {
	kernel, err := n.Guest.Output(boot, "cat", "/proc/sys/kernel/osrelease", "/proc/sys/kernel/random/boot_id")
	if err != nil {
		return err
	}
	release, bootID, _ := strings.Cut(strings.TrimSpace(kernel), "\n")
	version, err := n.Client.Discovery().ServerVersion()
	if err != nil {
		return err
	}
	labels := map[string]string{corev1.LabelHostname: n.Name, corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}
	maps.Copy(labels, n.Labels)
	api := n.Client.CoreV1().Nodes()
	_, err = api.Create(boot, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: labels, Annotations: map[string]string{"volumes.kubernetes.io/controller-managed-attach-detach": "true"}},
		Spec:       corev1.NodeSpec{Taints: n.Taints},
	}, metav1.CreateOptions{})
	if client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	_, err = n.Client.StorageV1().CSINodes().Create(boot, &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: n.Name}}, metav1.CreateOptions{})
	if client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	object, err := api.Get(boot, n.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	// Nothing enforces requests here, so none keeps a pod off a node.
	s, now := &object.Status, metav1.Now()
	s.Capacity = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1000"), corev1.ResourceMemory: resource.MustParse("1Ti"), corev1.ResourcePods: resource.MustParse("1000")}
	s.Capacity[corev1.ResourceHugePagesPrefix+"2Mi"] = resource.MustParse("64Gi")
	s.Allocatable = s.Capacity
	s.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady", LastHeartbeatTime: now, LastTransitionTime: now}}
	s.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: n.Address}, {Type: corev1.NodeInternalDNS, Address: layout.HostAddress}}
	s.DaemonEndpoints.KubeletEndpoint.Port = Port
	s.NodeInfo = corev1.NodeSystemInfo{KernelVersion: release, BootID: bootID, KubeletVersion: version.GitVersion, OperatingSystem: "linux", Architecture: "amd64"}
	_, err = api.UpdateStatus(boot, object, metav1.UpdateOptions{})
	return err
}
