package view

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

const driverNamespace = v1alpha1.DefaultNamespace

// cluster lists its objects from memory, without the cost of a fake client. It has the storage nodes a and b, each with a drive.
type cluster struct {
	objects   []client.Object
	forbidden []client.Object
	drives    []*v1alpha1.NVMeDevice
}

func (c *cluster) Get(context.Context, client.ObjectKey, client.Object, ...client.GetOption) error {
	return apierrors.NewForbidden(schema.GroupResource{}, "", nil)
}

func (c *cluster) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	itemType := reflect.ValueOf(list).Elem().FieldByName("Items").Type().Elem()
	for _, object := range c.forbidden {
		if reflect.TypeOf(object).Elem() == itemType {
			return apierrors.NewForbidden(schema.GroupResource{}, "", nil)
		}
	}
	var items []runtime.Object
	for _, object := range c.objects {
		if reflect.TypeOf(object).Elem() == itemType {
			items = append(items, object)
		}
	}
	return meta.SetList(list, items)
}

func named(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name, UID: uuid.NewUUID(), CreationTimestamp: metav1.Now()}
}

func holding(kinds ...string) []metav1.Condition {
	var all []metav1.Condition
	for _, kind := range kinds {
		all = append(all, metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: kind})
	}
	return all
}

func fail(conditions *[]metav1.Condition, kind, reason string) {
	meta.SetStatusCondition(conditions, metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: "it is " + reason})
}

func newCluster() *cluster {
	c := &cluster{}
	for _, node := range []string{"a", "b"} {
		drive := &v1alpha1.NVMeDevice{
			ObjectMeta: named("", identity.DeviceName(node, "SN-"+node)),
			Spec:       v1alpha1.NVMeDeviceSpec{NodeName: node, SerialNumber: "SN-" + node, TotalCapacity: 1 << 50},
			Status: v1alpha1.NVMeDeviceStatus{
				State: v1alpha1.DeviceClaimed, ClaimRef: &v1alpha1.ObjectReference{Name: node},
				Conditions: holding(v1alpha1.ConditionHardwareAvailable, v1alpha1.ConditionMediaUsable),
			},
		}
		target := &v1alpha1.RDMAStorageNode{ObjectMeta: named("", node), Status: v1alpha1.RDMAStorageNodeStatus{Conditions: holding(v1alpha1.ConditionReady)}}
		c.objects = append(c.objects, drive, target)
		c.drives = append(c.drives, drive)
	}
	return c
}

// volume has a replica on each drive, and no pod.
type volume struct {
	claim    *corev1.PersistentVolumeClaim
	mirror   *v1alpha1.VolumeMirror
	replicas []*v1alpha1.NVMePartition
}

func (c *cluster) addVolume(name string) volume {
	exported := []string{v1alpha1.ConditionPlaced, v1alpha1.ConditionProvisioned, v1alpha1.ConditionExported}
	v := volume{claim: &corev1.PersistentVolumeClaim{ObjectMeta: named("demo", name)}}
	v.mirror = &v1alpha1.VolumeMirror{
		ObjectMeta: named("", "pvc-"+name),
		Spec:       v1alpha1.VolumeMirrorSpec{Replicas: 2, Partition: &v1alpha1.NVMePartitionSpec{Size: 1 << 30, TargetBackend: v1alpha1.BackendKernel}},
		Status:     v1alpha1.VolumeMirrorStatus{Size: 1 << 30, Conditions: holding(append(exported, v1alpha1.ConditionReplicated)...)},
	}
	handle := v.mirror.VolumeHandle().String()
	for _, drive := range c.drives {
		p := &v1alpha1.NVMePartition{ObjectMeta: named(driverNamespace, v.mirror.Name+"-"+drive.Spec.NodeName), Spec: *v.mirror.Spec.Partition}
		p.Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: handle}
		p.Spec.NodeName = drive.Spec.NodeName
		p.Spec.ParentDeviceSerialNumber = drive.Spec.SerialNumber
		p.Status.Conditions = holding(exported...)
		v.mirror.Status.Replicas = append(v.mirror.Status.Replicas, v1alpha1.Replica{Name: p.Name, Node: p.Spec.NodeName, State: v1alpha1.ReplicaCurrent})
		v.replicas = append(v.replicas, p)
		c.objects = append(c.objects, p)
	}
	v.claim.Spec.VolumeName = v.mirror.Name
	v.claim.Status.Phase = corev1.ClaimBound
	persistent := &corev1.PersistentVolume{ObjectMeta: named("", v.mirror.Name), Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound}}
	persistent.Spec.ClaimRef = &corev1.ObjectReference{Namespace: "demo", Name: name, UID: v.claim.UID}
	persistent.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: handle}
	c.objects = append(c.objects, v.claim, v.mirror, persistent)
	return v
}

func (c *cluster) addVolumes(count int) []volume {
	var all []volume
	for i := range count {
		all = append(all, c.addVolume(fmt.Sprintf("data-%05d", i)))
	}
	return all
}

func (v volume) degrade() {
	v.mirror.Status.Replicas[1].State = v1alpha1.ReplicaStale
	fail(&v.mirror.Status.Conditions, v1alpha1.ConditionReplicated, v1alpha1.ReasonDegraded)
}

func (c *cluster) build(t testing.TB, loads ...top.Volume) *Snapshot {
	t.Helper()
	snapshot, err := Build(t.Context(), &gather.Gatherer{Reader: c, Namespace: driverNamespace, Now: time.Now}, "", loads)
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}
