package dashboard

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	driverNamespace = v1alpha1.DefaultNamespace
	gib             = int64(1) << 30
)

func named(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name, UID: uuid.NewUUID(), CreationTimestamp: metav1.NewTime(time.Now().Add(-time.Hour))}
}

func holds(kind, reason string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: reason, LastTransitionTime: metav1.Now()}
}

func fails(kind, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: message, LastTransitionTime: metav1.Now()}
}

func exported() []metav1.Condition {
	return []metav1.Condition{
		holds(v1alpha1.ConditionPlaced, v1alpha1.ReasonPlaced),
		holds(v1alpha1.ConditionProvisioned, v1alpha1.ReasonCarved),
		holds(v1alpha1.ConditionExported, v1alpha1.ReasonExported),
	}
}

func newTarget(node string) *v1alpha1.RDMAStorageNode {
	return &v1alpha1.RDMAStorageNode{
		ObjectMeta: named("", node),
		Spec:       v1alpha1.RDMAStorageNodeSpec{NodeName: node},
		Status:     v1alpha1.RDMAStorageNodeStatus{Conditions: []metav1.Condition{holds(v1alpha1.ConditionReady, v1alpha1.ReasonAgentReady)}},
	}
}

func newDrive(node, serial string, size int64) *v1alpha1.NVMeDevice {
	return &v1alpha1.NVMeDevice{
		ObjectMeta: named("", identity.DeviceName(node, serial)),
		Spec:       v1alpha1.NVMeDeviceSpec{NodeName: node, SerialNumber: serial, Model: "Example NVMe", PCIAddress: "0000:3b:00.0", TotalCapacity: size},
		Status: v1alpha1.NVMeDeviceStatus{
			State: v1alpha1.DeviceClaimed, ActiveBackend: v1alpha1.ActiveBackendKernel,
			ClaimRef: &v1alpha1.ObjectReference{Namespace: driverNamespace, Name: "drive", UID: uuid.NewUUID()},
			Conditions: []metav1.Condition{
				holds(v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonDiscovered),
				holds(v1alpha1.ConditionMediaUsable, v1alpha1.ReasonBlank),
			},
		},
	}
}

// newComponent returns a pod of DISTORT.
func newComponent(component, node string) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: named(driverNamespace, "distort-"+component+"-"+node),
		Spec: corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{
			Name: "main", Image: "distort", Ports: []corev1.ContainerPort{{Name: "health", ContainerPort: 9812}},
		}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
	}
	pod.Labels = map[string]string{"app.kubernetes.io/name": "distort", "app.kubernetes.io/component": component}
	return pod
}

// volume is a claim with the objects behind it.
type volume struct {
	claim      *corev1.PersistentVolumeClaim
	persistent *corev1.PersistentVolume
	// mirror is nil for a volume on one drive.
	mirror   *v1alpha1.VolumeMirror
	replicas []*v1alpha1.NVMePartition
	// users are the pods and their attachments.
	users []client.Object
}

func newClaim(claim string, size int64) *corev1.PersistentVolumeClaim {
	namespace, name, _ := strings.Cut(claim, "/")
	capacity := corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(size, resource.BinarySI)}
	c := &corev1.PersistentVolumeClaim{
		ObjectMeta: named(namespace, name),
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: new("distort"),
			Resources: corev1.VolumeResourceRequirements{Requests: capacity},
		},
		Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending},
	}
	c.Annotations = map[string]string{"volume.kubernetes.io/storage-provisioner": v1alpha1.DriverName}
	return c
}

func partitionSpec(size int64) v1alpha1.NVMePartitionSpec {
	return v1alpha1.NVMePartitionSpec{
		Size: size, TargetBackend: v1alpha1.BackendKernel, VolumeManager: v1alpha1.VolumeManagerPartition, Transport: v1alpha1.TransportTCP,
		AccessMode: v1alpha1.ReadWriteOnce, AccessType: v1alpha1.AccessBlock, RequestFingerprint: strings.Repeat("a", 64),
	}
}

func newPartition(name string, size int64, drive *v1alpha1.NVMeDevice) *v1alpha1.NVMePartition {
	p := &v1alpha1.NVMePartition{ObjectMeta: named(driverNamespace, name), Spec: partitionSpec(size)}
	p.Spec.NodeName = drive.Spec.NodeName
	p.Spec.ParentDeviceSerialNumber = drive.Spec.SerialNumber
	p.Spec.ClaimRef = drive.Status.ClaimRef
	p.Status = v1alpha1.NVMePartitionStatus{
		State: v1alpha1.PartitionExported, VolumeHandle: v1alpha1.HandleOf(p).String(), AllocatedCapacity: size, Conditions: exported(),
		NQN: "nqn.2026-02.io.distort:volume-vol-" + string(p.UID[:8]), Portals: []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: "192.0.2.1", Port: 4420}},
	}
	return p
}

// newVolume returns a healthy volume with a replica on each drive.
func newVolume(claim string, size int64, drives ...*v1alpha1.NVMeDevice) *volume {
	v := &volume{claim: newClaim(claim, size)}
	name := "pvc-" + string(v.claim.UID)
	if len(drives) == 1 {
		v.replicas = append(v.replicas, newPartition(name, size, drives[0]))
		v.bind(v1alpha1.HandleOf(v.replicas[0]))
		return v
	}
	v.mirror = &v1alpha1.VolumeMirror{
		ObjectMeta: named("", name),
		Spec:       v1alpha1.VolumeMirrorSpec{Replicas: int32(len(drives)), MinCurrentReplicas: 1, Partition: new(partitionSpec(size))},
		Status: v1alpha1.VolumeMirrorStatus{
			Size: size, Current: fmt.Sprintf("%d/%[1]d", len(drives)), Conditions: append(exported(), holds(v1alpha1.ConditionReplicated, v1alpha1.ReasonReplicated)),
		},
	}
	for _, drive := range drives {
		p := newPartition(identity.ReplicaName(name, drive.Name), size, drive)
		p.Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: v.mirror.VolumeHandle().String()}
		v.replicas = append(v.replicas, p)
		replica := v1alpha1.Replica{Name: p.Name, UID: p.UID, Node: p.Spec.NodeName, State: v1alpha1.ReplicaCurrent, Since: metav1.Now()}
		v.mirror.Status.Replicas = append(v.mirror.Status.Replicas, replica)
	}
	v.bind(v.mirror.VolumeHandle())
	return v
}

func (v *volume) bind(h handle.Handle) {
	v.claim.Spec.VolumeName = h.Name
	v.claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: v.claim.Spec.Resources.Requests}
	v.persistent = &corev1.PersistentVolume{
		ObjectMeta: named("", h.Name),
		Spec: corev1.PersistentVolumeSpec{
			Capacity: v.claim.Spec.Resources.Requests, AccessModes: v.claim.Spec.AccessModes, PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
			ClaimRef:               &corev1.ObjectReference{Namespace: v.claim.Namespace, Name: v.claim.Name, UID: v.claim.UID},
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: h.String()}},
		},
		Status: corev1.PersistentVolumeStatus{Phase: corev1.VolumeBound},
	}
}

// usedOn adds a running pod, whose node each replica admits.
func (v *volume) usedOn(node string) *volume {
	v.addPod(node)
	for _, p := range v.replicas {
		v.users = append(v.users, newAttachment(p, p.Spec.NodeName, node))
	}
	return v
}

// sharedBy makes a volume on one drive a shared one, with its NFS server on one node and a running pod on each of the others.
func (v *volume) sharedBy(serverNode string, clients ...string) *volume {
	p := v.replicas[0]
	shared := v1alpha1.HandleOf(p)
	shared.Shared = true
	v.bind(shared)
	server := newComponent("nfs-server", serverNode)
	server.Labels[v1alpha1.NFSServerLabel] = v.serverName()
	v.users = append(v.users, server, newAttachment(p, p.Spec.NodeName, serverNode))
	for _, node := range clients {
		v.addPod(node)
		a := newAttachment(p, v.serverName(), node)
		a.Spec.SharedVolume = shared.String()
		a.Spec.VolumeRef = v1alpha1.VolumeReference{Kind: v1alpha1.KindSharedVolume, Name: v.serverName(), UID: p.UID}
		a.Status.Server = &v1alpha1.NFSServerStatus{Node: serverNode}
		v.users = append(v.users, a)
	}
	return v
}

func (v *volume) serverName() string {
	return identity.NFSServerName(v.replicas[0].Name, string(v.replicas[0].UID))
}

func (v *volume) addPod(node string) {
	source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: v.claim.Name}}
	pod := &corev1.Pod{
		ObjectMeta: named(v.claim.Namespace, fmt.Sprintf("%s-%d", v.claim.Name, len(v.users))),
		Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "main", Image: "app"}}, Volumes: []corev1.Volume{{Name: "data", VolumeSource: source}}},
		Status:     corev1.PodStatus{Phase: corev1.PodRunning},
	}
	name := fmt.Sprintf("csi-%x", sha256.Sum256([]byte(v.persistent.Spec.CSI.VolumeHandle+v1alpha1.DriverName+node)))
	attachment := &storagev1.VolumeAttachment{
		ObjectMeta: named("", name),
		Spec:       storagev1.VolumeAttachmentSpec{Attacher: v1alpha1.DriverName, NodeName: node, Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &v.persistent.Name}},
		Status:     storagev1.VolumeAttachmentStatus{Attached: true},
	}
	v.users = append(v.users, pod, attachment)
}

func newAttachment(p *v1alpha1.NVMePartition, target, node string) *v1alpha1.NVMeVolumeAttachment {
	id := string(uuid.NewUUID())
	return &v1alpha1.NVMeVolumeAttachment{
		ObjectMeta: named(driverNamespace, identity.AttachmentName(id)),
		Spec: v1alpha1.NVMeVolumeAttachmentSpec{
			VolumeRef:  v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: p.Namespace, Name: p.Name, UID: p.UID},
			TargetNode: target, NodeID: node, HostNQN: identity.HostNQN(node), AttachmentID: id,
		},
		Status: v1alpha1.NVMeVolumeAttachmentStatus{ObservedAttachmentID: id, Conditions: []metav1.Condition{holds(v1alpha1.ConditionAccessReady, v1alpha1.ReasonGranted)}},
	}
}

func (v *volume) objects() []client.Object {
	all := append([]client.Object{v.claim, v.persistent}, v.users...)
	if v.mirror != nil {
		all = append(all, v.mirror)
	}
	for _, p := range v.replicas {
		all = append(all, p)
	}
	return all
}
