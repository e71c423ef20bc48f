// Package detach takes a volume from a node without the help of that node's kubelet.
package detach

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// Use is how a node has a volume.
type Use struct {
	// Object is the attachment or the mirror that admits the node. It is nil once the node is fenced.
	Object client.Object
	// Ending: the fence was asked for.
	Ending bool
	// Failure is the last one that the node has reported, or nil.
	Failure *v1alpha1.StageFailure
}

// UseOf reads it. The namespace is that of the attachments.
func UseOf(ctx context.Context, reader client.Reader, namespace string, volume handle.Handle, node string) (Use, error) {
	m := &v1alpha1.VolumeMirror{}
	switch err := reader.Get(ctx, client.ObjectKey{Name: volume.Name}, m); {
	case client.IgnoreNotFound(err) != nil:
		return Use{}, err
	case err == nil && m.VolumeHandle() == volume && !m.AwaitsOrigin():
		switch user := model.Of(m).User(node); user {
		case nil:
			return Use{}, nil
		case m.Status.Holder:
			return Use{m, !user.Stays(), m.Status.LastStageFailure}, nil
		default:
			return Use{m, !user.Stays(), nil}, nil
		}
	}
	uid := v1alpha1.AttachedUID(volume)
	for _, name := range []string{identity.AttachmentName(uid), identity.SharedAttachmentName(uid, node)} {
		a := &v1alpha1.NVMeVolumeAttachment{}
		if err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, a); client.IgnoreNotFound(err) != nil {
			return Use{}, err
		} else if a.Spec.NodeID == node {
			return Use{a, v1alpha1.Deleting(a), a.Status.LastStageFailure}, nil
		}
	}
	return Use{}, nil
}

// AttachmentName is the name that Kubernetes gives a VolumeAttachment.
func AttachmentName(volume handle.Handle, node string) string {
	return fmt.Sprintf("csi-%x", sha256.Sum256([]byte(volume.String()+v1alpha1.DriverName+node)))
}

// Fence asks for the node to be fenced, by deleting its VolumeAttachment. That object stays until the fence is proven.
// If only DISTORT's own attachment were ended, the attacher would publish the volume to the node again.
func Fence(ctx context.Context, c client.Client, volume handle.Handle, node string) error {
	a := &storagev1.VolumeAttachment{ObjectMeta: metav1.ObjectMeta{Name: AttachmentName(volume, node)}}
	if err := write.Remove(ctx, c, a); err != nil {
		return fmt.Errorf("delete VolumeAttachment %s: %w", a.Name, err)
	}
	return nil
}

// Ended reports whether all containers of the pod have ended for good.
func Ended(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// DeletePod deletes exactly this pod. With force it does not wait for kubelet.
func DeletePod(ctx context.Context, c client.Client, pod *corev1.Pod, force bool) error {
	if force && len(pod.Finalizers) > 0 && !Ended(pod) {
		// Its object stays. Until that has ended, a Job may wait for it, and Kubernetes attaches its volumes again.
		failed := pod.DeepCopy()
		failed.Status.Phase = corev1.PodFailed
		failed.Status.Conditions = append(slices.DeleteFunc(failed.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.DisruptionTarget }),
			corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "NodeFenced", LastTransitionTime: metav1.Now()})
		if err := write.Status(ctx, c, failed, pod); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("mark pod %s/%s as failed: %w", pod.Namespace, pod.Name, err)
		}
	}
	var options []client.DeleteOption
	if force {
		options = append(options, client.GracePeriodSeconds(0))
	}
	if err := write.Remove(ctx, c, pod, options...); err != nil {
		return fmt.Errorf("delete pod %s/%s: %w", pod.Namespace, pod.Name, err)
	}
	return nil
}

// InUsePrefix begins DISTORT's entries in the volumesInUse of a Node. The handle follows.
const InUsePrefix = "kubernetes.io/csi/" + v1alpha1.DriverName + "^"

// InUse returns the volumes that the node's kubelet has last reported as in use.
func InUse(node *corev1.Node) (all []handle.Handle) {
	for _, name := range node.Status.VolumesInUse {
		text, ours := strings.CutPrefix(string(name), InUsePrefix)
		if h, err := handle.Parse(text); ours && err == nil {
			all = append(all, h)
		}
	}
	return all
}

// Release takes a volume off that list, in the object. Kubernetes detaches it then as soon as it has no pod there,
// instead of six minutes later. A kubelet that returns writes its own list again.
func Release(node *corev1.Node, volume handle.Handle) {
	node.Status.VolumesInUse = slices.DeleteFunc(node.Status.VolumesInUse, func(name corev1.UniqueVolumeName) bool { return string(name) == InUsePrefix+volume.String() })
}

// ClaimOf returns the name of the claim behind a volume of a pod, or "".
func ClaimOf(pod *corev1.Pod, v corev1.Volume) string {
	switch {
	case v.PersistentVolumeClaim != nil:
		return v.PersistentVolumeClaim.ClaimName
	case v.Ephemeral != nil:
		return pod.Name + "-" + v.Name
	}
	return ""
}
