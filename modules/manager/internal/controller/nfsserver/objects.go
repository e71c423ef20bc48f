package nfsserver

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The chart's admission policies refuse objects that differ from these.

const (
	// volumeAnnotation tells distort-manager which shared volume the object serves.
	//
	//   - Annotation on: the StatefulSet, pod, Service, PersistentVolumeClaim and PersistentVolume of a shared volume's NFS
	//     server
	//   - Set by: distort-manager
	//   - Value: the handle of the shared volume
	volumeAnnotation = "storage.distort.io/shared-volume"
	nfsPort          = 2049
)

func (s *state) selector() labels.Set { return labels.Set{v1alpha1.NFSServerLabel: s.name} }

// metadata keeps Velero from the objects. A restored volume gets its own, and its files are backed up through its claim.
func (s *state) metadata(namespace string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: namespace, Name: s.name,
		Labels:      labels.Merge(s.selector(), labels.Set{"velero.io/exclude-from-backup": "true"}),
		Annotations: map[string]string{volumeAnnotation: s.volume.String()},
	}
}

// newService has the address that clients use, if one was deleted under them.
func (s *state) newService(namespace string) *corev1.Service {
	return &corev1.Service{ObjectMeta: s.metadata(namespace), Spec: corev1.ServiceSpec{
		Selector: s.selector(), ClusterIP: s.address(),
		Ports: []corev1.ServicePort{{Name: "nfs", Port: nfsPort, TargetPort: intstr.FromInt32(nfsPort)}},
		// The server listens only when it may serve, and it goes on while its node cannot reach the API server.
		PublishNotReadyAddresses: true,
	}}
}

// newClaim names no PersistentVolume. One that names the claim is bound at once, and the other way takes up to 15 s.
func (s *state) newClaim(namespace string, user *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: s.metadata(namespace), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: new(""),
		Selector:  &metav1.LabelSelector{MatchLabels: s.selector()},
		Resources: corev1.VolumeResourceRequirements{Requests: user.Spec.Capacity},
	}}
}

// newPersistentVolume has the plain handle, and all that the user's says about how to stage the volume.
func (s *state) newPersistentVolume(user *corev1.PersistentVolume) *corev1.PersistentVolume {
	attributes := labels.Merge(user.Spec.CSI.VolumeAttributes, labels.Set{v1alpha1.NFSServerLabel: "true"})
	return &corev1.PersistentVolume{ObjectMeta: s.metadata(""), Spec: corev1.PersistentVolumeSpec{
		AccessModes: s.claim.Spec.AccessModes, Capacity: user.Spec.Capacity, PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
		ClaimRef:     &corev1.ObjectReference{APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: s.claim.Namespace, Name: s.claim.Name, UID: s.claim.UID},
		MountOptions: user.Spec.MountOptions, NodeAffinity: user.Spec.NodeAffinity,
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{
			Driver: v1alpha1.DriverName, VolumeHandle: s.volume.Plain().String(), FSType: user.Spec.CSI.FSType, VolumeAttributes: attributes,
			NodeStageSecretRef: user.Spec.CSI.NodeStageSecretRef, NodePublishSecretRef: user.Spec.CSI.NodePublishSecretRef,
		}},
	}}
}

// newSet replaces no pod when its template changes, so an upgrade restarts no server.
func (s *state) newSet(template *corev1.PodTemplate) *appsv1.StatefulSet {
	own, pod := s.metadata(template.Namespace), *template.Template.DeepCopy()
	pod.Labels, pod.Annotations = labels.Merge(pod.Labels, own.Labels), labels.Merge(pod.Annotations, own.Annotations)
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim != nil {
			volume.PersistentVolumeClaim.ClaimName = s.name
		}
	}
	return &appsv1.StatefulSet{ObjectMeta: own, Spec: appsv1.StatefulSetSpec{
		Replicas: new(int32(1)), Selector: &metav1.LabelSelector{MatchLabels: s.selector()}, ServiceName: s.name, Template: pod,
		UpdateStrategy: appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
	}}
}
