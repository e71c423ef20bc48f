package rebalance

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	kubescheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const namespace, unit = v1alpha1.DefaultNamespace, capacity.Unit

var now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// world is a cluster before it is stored. Node a has the drive A, and so on.
type world struct {
	objects []client.Object
}

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, UID: types.UID(identity.RecoveredUID(name))}
}

func conditions(kinds ...string) (all []metav1.Condition) {
	for _, kind := range kinds {
		all = append(all, metav1.Condition{Type: kind, Status: metav1.ConditionTrue})
	}
	return all
}

func find[T client.Object](w *world, name string) T {
	return w.objects[slices.IndexFunc(w.objects, func(o client.Object) bool {
		_, is := o.(T)
		return is && o.GetName() == name
	})].(T)
}

func (w *world) add(objects ...client.Object) { w.objects = append(w.objects, objects...) }

// node adds one with a drive of so many units.
func (w *world) node(name string, units int64) {
	serial := strings.ToUpper(name)
	claim := &v1alpha1.NVMeDeviceClaim{
		ObjectMeta: named(name), Spec: v1alpha1.NVMeDeviceClaimSpec{SerialNumber: serial},
		Status: v1alpha1.NVMeDeviceClaimStatus{Active: true, MatchedDevice: name, NodeName: name},
	}
	w.add(claim,
		&v1alpha1.NVMeDevice{
			ObjectMeta: named(name), Spec: v1alpha1.NVMeDeviceSpec{NodeName: name, SerialNumber: serial, TotalCapacity: units * unit},
			Status: v1alpha1.NVMeDeviceStatus{
				ClaimRef: &v1alpha1.ObjectReference{Name: name, UID: claim.UID}, Conditions: conditions(v1alpha1.ConditionHardwareAvailable, v1alpha1.ConditionMediaUsable),
			},
		},
		&v1alpha1.RDMAStorageNode{
			ObjectMeta: named(name), Spec: v1alpha1.RDMAStorageNodeSpec{Portals: []v1alpha1.NodePortal{{Portal: v1alpha1.Portal{Transport: v1alpha1.TransportTCP}}}},
			Status: v1alpha1.RDMAStorageNodeStatus{Conditions: conditions(v1alpha1.ConditionReady, v1alpha1.ConditionNVMeInventoryReady)},
		},
		&v1alpha1.StorageNode{
			ObjectMeta: named(name), Spec: v1alpha1.StorageNodeSpec{NetworkDomain: "default"}, Status: v1alpha1.StorageNodeStatus{Conditions: conditions(v1alpha1.ConditionReady)},
		},
		&coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: v1alpha1.LeaseNamePrefix + name}, Spec: coordinationv1.LeaseSpec{RenewTime: &metav1.MicroTime{Time: now}},
		},
		&storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{
			v1alpha1.NodeFeaturesAnnotation: v1alpha1.FeatureMirror + "," + v1alpha1.FeatureMigration,
		}}},
	)
}

func (w *world) owner(node string) *v1alpha1.StorageNode { return find[*v1alpha1.StorageNode](w, node) }

// pool gives a node one with so many free units.
func (w *world) pool(node string, guid v1alpha1.PoolGUID, free int64) *v1alpha1.PoolStatus {
	o := w.owner(node)
	o.Spec.AuthoritativePoolGUIDs = []v1alpha1.PoolGUID{guid}
	o.Status.Pools = []v1alpha1.PoolStatus{{GUID: guid, FreeBytes: free * unit, SampleGeneration: 1, Ready: true}}
	return &o.Status.Pools[0]
}

func metaOf(name string) metav1.ObjectMeta {
	m := named(name)
	m.Annotations = map[string]string{v1alpha1.DeletionProtectionAnnotation: "true", v1alpha1.RequestedByAnnotation: "shop/" + name}
	return m
}

func (w *world) partition(name, node string, units int64) *v1alpha1.NVMePartition {
	p := &v1alpha1.NVMePartition{
		ObjectMeta: metaOf(name),
		Spec: v1alpha1.NVMePartitionSpec{
			Size: units * unit, TargetBackend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP, NodeName: node, ParentDeviceSerialNumber: strings.ToUpper(node),
		},
		Status: v1alpha1.NVMePartitionStatus{AllocatedCapacity: units * unit, Conditions: conditions(v1alpha1.ConditionExported)},
	}
	p.Namespace = namespace
	w.add(p)
	return p
}

func (w *world) zvol(name, node string, units int64) {
	w.add(&v1alpha1.Volume{
		ObjectMeta: metaOf(name),
		Spec: v1alpha1.VolumeSpec{
			Type: v1alpha1.VolumeBlock, Capacity: units * unit, Transport: v1alpha1.ProtocolNVMeTCP, OwnerNode: node, PoolGUID: w.owner(node).Spec.AuthoritativePoolGUIDs[0],
		},
		Status: v1alpha1.VolumeStatus{ActualCapacity: units * unit, AccountedGeneration: 1, Conditions: conditions(v1alpha1.ConditionExported)},
	})
}

// replicated adds a volume with a replica on each of the nodes.
func (w *world) replicated(name string, units int64, nodes ...string) *v1alpha1.VolumeMirror {
	m := &v1alpha1.VolumeMirror{
		ObjectMeta: metaOf(name),
		Spec: v1alpha1.VolumeMirrorSpec{
			Replicas: int32(len(nodes)), Partition: &v1alpha1.NVMePartitionSpec{Size: units * unit, TargetBackend: v1alpha1.BackendKernel, Transport: v1alpha1.TransportTCP},
		},
		Status: v1alpha1.VolumeMirrorStatus{Size: units * unit, Conditions: conditions(v1alpha1.ConditionReplicated)},
	}
	for _, node := range nodes {
		p := w.partition(name+"-"+node, node, units)
		p.Annotations[v1alpha1.ReplicaOfAnnotation], p.Annotations[v1alpha1.RequestedByAnnotation] = m.VolumeHandle().String(), "shop/"+name
		m.Status.Replicas = append(m.Status.Replicas, v1alpha1.Replica{Name: p.Name, Node: node, State: v1alpha1.ReplicaCurrent})
	}
	w.add(m)
	return m
}

func (w *world) cluster(t *testing.T) Cluster {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(kubescheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return Cluster{Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(w.objects...).Build(), Namespace: namespace, Now: func() time.Time { return now }}
}

func plan(t *testing.T, c Cluster, wish Wish) *Plan {
	t.Helper()
	if wish.Threshold == 0 {
		wish.Threshold = 10
	}
	p, err := c.Plan(t.Context(), wish)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// carryOut puts the replicas where the moves would.
func (w *world) carryOut(moves []Move) {
	for _, m := range moves {
		s := w.objects[slices.IndexFunc(w.objects, func(o client.Object) bool { return o.GetName() == m.Name })].(v1alpha1.Slice)
		to := model.Location{Node: m.To.Node, Serial: m.To.ID}
		if m.To.Kind == "pool" {
			to = model.Location{Node: m.To.Node, Pool: v1alpha1.PoolGUID(m.To.ID)}
			bytes, _ := capacity.Zvol(m.Bytes, 0)
			w.owner(m.From.Node).Status.Pools[0].FreeBytes += bytes
			w.owner(m.To.Node).Status.Pools[0].FreeBytes -= bytes
		}
		model.Place(s, func(at *model.Placement) { at.Location = to })
	}
}

func texts(moves []Move) string {
	var all []string
	for _, m := range moves {
		all = append(all, fmt.Sprint(m.Name, ">", m.To.ID))
	}
	return strings.Join(all, " ")
}
