// Package walk runs the walk on the real manager, CSI controller, agents and kubectl plugin, with drives and pools in
// memory. The test itself does what the sidecars and the node plugin do.
package walk

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// cluster implements walk.Cluster.
type cluster struct {
	*programs.System
	await.Waiter
	t          *testing.T
	controller csi.ControllerClient
	// snapshots are the handles, by name.
	snapshots map[string]string
	claims    map[string]*claim
	// deleted has the names of the claims and snapshots that are gone. The jobs read it.
	deleted sync.Map
	nodes
}

func TestWalk(t *testing.T) {
	pooled := []string{programs.Storage, "storage-2", "storage-3"}
	o := walk.Options{
		Nodes:          map[string][]string{"lvm-thin": pooled, "zfs": pooled, "partition": {"storage-4", "storage-5"}},
		Consumers:      [2]string{"consumer-a", "consumer-b"},
		InterruptEvery: 6,
		Short:          testing.Short(),
	}
	c := &cluster{System: programs.Start(t, agentOf(programs.Storage)), t: t, snapshots: map[string]string{}, claims: map[string]*claim{}}
	c.controller = csi.NewControllerClient(c.CSI)
	c.serveSnapshotContents()
	for _, node := range slices.Concat(pooled, o.Nodes["partition"], o.Consumers[:]) {
		c.register(node)
	}
	for _, layout := range []v1alpha1.DriveLayout{v1alpha1.LayoutLVMThin, v1alpha1.LayoutPartition} {
		for _, node := range o.Nodes[string(layout)] {
			c.addStorage(node, layout)
		}
	}
	c.until("all drives and pools take volumes", func(ctx context.Context) (string, error) {
		for _, class := range []map[string]string{{"volume-manager": "lvm-thin", "replicas": "3"}, {"target-backend": "zfs", "replicas": "3"}, {"replicas": "2"}} {
			class["transport"], class["min-current-replicas"] = "tcp", class["replicas"]
			if free, err := c.controller.GetCapacity(ctx, &csi.GetCapacityRequest{Parameters: class}); free.GetAvailableCapacity() == 0 {
				return fmt.Sprint(class, err), nil
			}
		}
		return "", nil
	})
	c.runHolders()
	c.restoreFromFullStorage(640, map[string]string{"transport": "tcp", "volume-manager": "lvm-thin"})
	c.restoreFromFullStorage(2560, map[string]string{"transport": "tcp", "target-backend": "zfs"})
	walk.Run(t, c, o)
}

// restoreFromFullStorage restores a volume that takes more than half of its drive or pool, which the walk's never do.
func (c *cluster) restoreFromFullStorage(mib int64, class map[string]string) {
	volume := func(name string) *walk.Volume {
		return &walk.Volume{Name: fmt.Sprint(name, mib), Node: "consumer-a", Content: walk.Content{MiB: mib}}
	}
	source, restored, snapshot := volume("source"), volume("restored"), &walk.Snapshot{Name: fmt.Sprint("full", mib)}
	c.RequestVolume(source, walk.Request{Parameters: class})
	c.AwaitVolume(source, "")
	c.Start(source)
	c.Write(source, "kept")
	c.Stop(source)
	c.Snapshot(snapshot, source, "")
	c.RequestVolume(restored, walk.Request{Parameters: class, Snapshot: snapshot})
	c.AwaitVolume(restored, "")
	if got := c.Read(restored); restored.Handle.Kind != handle.VolumeMirror || !slices.Equal(got.Files, []string{"kept"}) {
		c.t.Fatalf("%s has %+v, want a copy with the file", restored.Handle, got)
	}
	c.RequestDeletion(restored)
	c.AwaitDeletion(restored)
	c.DeleteSnapshot(snapshot)
	c.RequestDeletion(source)
	c.AwaitDeletion(source)
}

// poolOf is the GUID of the pool that each of the first three nodes has.
func poolOf(node string) string {
	if node > "storage-3" {
		return ""
	}
	return strings.TrimPrefix(node, "storage-")
}

func agentOf(node string) programs.Options {
	return programs.Options{
		Node:  []string{"DISTORT_HELPER_SERIAL=drive-of-" + node, "DISTORT_HELPER_POOL=" + poolOf(node)},
		Flags: map[string][]string{programs.Agent: {"--scan-interval=1s", "--check-interval=1s"}},
	}
}

func programOf(node string) string { return strings.Replace(node, programs.Storage, programs.Agent, 1) }

func (c *cluster) addStorage(node string, layout v1alpha1.DriveLayout) {
	if node != programs.Storage {
		c.StartAgent(node, node, agentOf(node))
	}
	c.create(&v1alpha1.NVMeDeviceClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: programs.Namespace, Name: node}, Spec: v1alpha1.NVMeDeviceClaimSpec{SerialNumber: "drive-of-" + node, Layout: layout},
	})
	if guid := v1alpha1.PoolGUID(poolOf(node)); guid != "" {
		c.create(&v1alpha1.StorageNode{
			ObjectMeta: metav1.ObjectMeta{Name: node}, Spec: v1alpha1.StorageNodeSpec{NetworkDomain: v1alpha1.DefaultNetworkDomain, AuthoritativePoolGUIDs: []v1alpha1.PoolGUID{guid}},
		})
	}
}

func (c *cluster) register(node string) {
	features := strings.Join([]string{v1alpha1.FeatureUniqueNQNs, v1alpha1.FeatureMirror, v1alpha1.FeatureMigration}, ",")
	c.create(&corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: node}, Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
	})
	c.create(&storagev1.CSINode{
		ObjectMeta: metav1.ObjectMeta{Name: node, Annotations: map[string]string{v1alpha1.NodeFeaturesAnnotation: features}},
		Spec:       storagev1.CSINodeSpec{Drivers: []storagev1.CSINodeDriver{{Name: v1alpha1.DriverName, NodeID: node}}},
	})
}

// serveSnapshotContents adds the kind without a schema, for kubectl distort recover.
func (c *cluster) serveSnapshotContents() {
	kind := &unstructured.Unstructured{}
	c.must(kind.UnmarshalJSON([]byte(`{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
		"metadata": {"name": "volumesnapshotcontents.snapshot.storage.k8s.io", "annotations": {"api-approved.kubernetes.io": "unapproved"}},
		"spec": {"group": "snapshot.storage.k8s.io", "scope": "Cluster", "names": {"kind": "VolumeSnapshotContent", "plural": "volumesnapshotcontents"},
			"versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}`)))
	c.create(kind)
}

// PowerOff stops the agent, and writes at once what the manager would after the heartbeat's 45 seconds.
func (c *cluster) PowerOff(node string) {
	stops := func() int { return strings.Count(c.Log(programOf(node)), `"msg":"stopped"`) }
	before := stops()
	c.OrderAgent(programOf(node), "stop")
	c.until("the agent of "+node+" stops", func(context.Context) (string, error) {
		if stops() == before {
			return "it runs", nil
		}
		return "", nil
	})
	c.setDown(node)
	c.must(retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		n := &v1alpha1.RDMAStorageNode{}
		c.must(c.API.Get(c.t.Context(), client.ObjectKey{Name: node}, n))
		meta.SetStatusCondition(&n.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonHeartbeatExpired})
		return c.API.Status().Update(c.t.Context(), n)
	}))
}

func (c *cluster) PowerOn(node string) {
	c.setDown("")
	c.OrderAgent(programOf(node), "start")
}

var programOfController = map[walk.Controller]string{walk.Manager: programs.Manager, walk.CSIController: programs.CSI}

func (c *cluster) StopController(controller walk.Controller) {
	c.System.Stop(programOfController[controller])
}

// StartController waits until the controller works, so that it finds a copy that is held.
func (c *cluster) StartController(controller walk.Controller) {
	c.StartAgain(programOfController[controller])
	c.until(string(controller)+" works", func(ctx context.Context) (string, error) {
		if controller == walk.Manager {
			if !mirrorWorkers.MatchString(c.Log(programs.Manager)) {
				return "it reconciles no mirrors", nil
			}
			return "", nil
		}
		c.CSI.ResetConnectBackoff()
		if _, err := c.controller.ListVolumes(ctx, &csi.ListVolumesRequest{}); err != nil {
			return err.Error(), nil //nolint:nilerr // It is still starting.
		}
		return "", nil
	})
}

// mirrorWorkers is the line with which controller-runtime begins to reconcile VolumeMirrors.
var mirrorWorkers = regexp.MustCompile(`Starting workers.*VolumeMirror`)

func (c *cluster) Client() client.Client { return c.API }

func (c *cluster) create(o client.Object) {
	c.t.Helper()
	c.must(c.API.Create(c.t.Context(), o))
}

func (c *cluster) until(what string, check await.Check) {
	c.t.Helper()
	c.must(c.Eventually(c.t.Context(), what, check))
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}
