package gather

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// index has what the API server cannot select for one volume. Without it, All would copy all pods and attachments for each claim.
// A map is nil if its kind was not preloaded.
type index struct {
	podsByClaim         map[client.ObjectKey][]corev1.Pod
	attachmentsByVolume map[types.UID][]v1alpha1.NVMeVolumeAttachment
	// components are DISTORT's pods, which all snapshots share. They are known if podsByClaim is.
	components []corev1.Pod
}

// newIndex takes the namespace of the driver.
func newIndex(p *preloaded, namespace string) index {
	var i index
	if pods := p.kinds[itemType(&corev1.PodList{})]; pods != nil {
		i.podsByClaim = map[client.ObjectKey][]corev1.Pod{}
		for _, object := range pods.all {
			i.addPod(object.(*corev1.Pod), namespace)
		}
	}
	if attachments := p.kinds[itemType(&v1alpha1.NVMeVolumeAttachmentList{})]; attachments != nil {
		i.attachmentsByVolume = map[types.UID][]v1alpha1.NVMeVolumeAttachment{}
		for _, object := range attachments.all {
			a := object.(*v1alpha1.NVMeVolumeAttachment)
			i.attachmentsByVolume[a.Spec.VolumeRef.UID] = append(i.attachmentsByVolume[a.Spec.VolumeRef.UID], *a)
		}
	}
	return i
}

func (i *index) addPod(pod *corev1.Pod, driverNamespace string) {
	if pod.Namespace == driverNamespace && pod.Labels[explain.NameLabel] == explain.NameValue {
		i.components = append(i.components, *pod)
	}
	for _, name := range claimNames(pod) {
		claim := client.ObjectKey{Namespace: pod.Namespace, Name: name}
		i.podsByClaim[claim] = append(i.podsByClaim[claim], *pod)
	}
}

// claimNames are the claims that a pod uses, each once.
func claimNames(pod *corev1.Pod) []string {
	var names []string
	for j := range pod.Spec.Volumes {
		name := explain.ClaimName(pod, &pod.Spec.Volumes[j])
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
