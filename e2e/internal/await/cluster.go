package await

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

// ClusterActivity is a Waiter's Activity: the states of containers, and which Events each
// object has. A retry that fails again, or a container that crashes again, adds nothing.
// What the API server does not answer is no activity.
func ClusterActivity(set kubernetes.Interface) func(context.Context) []string {
	return func(ctx context.Context) []string {
		var lines []string
		if pods, err := set.CoreV1().Pods("").List(ctx, metav1.ListOptions{}); err == nil {
			for _, pod := range pods.Items {
				lines = append(lines, fmt.Sprint(pod.UID, pod.Status.Phase, pod.DeletionTimestamp != nil))
				for _, c := range pod.Status.ContainerStatuses {
					lines = append(lines, fmt.Sprint(pod.UID, c.Name, c.State.Running != nil, c.Ready))
				}
			}
		}
		if events, err := set.CoreV1().Events("").List(ctx, metav1.ListOptions{}); err == nil {
			for _, event := range events.Items {
				about := event.InvolvedObject
				lines = append(lines, fmt.Sprint(about.Kind, about.Namespace, about.Name, about.FieldPath, event.Reason))
			}
		}
		return lines
	}
}

// NeverStarts returns an error if a container of the pod cannot start however long one waits.
func NeverStarts(pod *corev1.Pod) error {
	for _, c := range pod.Status.ContainerStatuses {
		if w := c.State.Waiting; w != nil && (w.Reason == "ErrImageNeverPull" || w.Reason == "InvalidImageName") {
			return fmt.Errorf("container %s of pod %s cannot start: %s", c.Name, pod.Name, w.Message)
		}
	}
	return nil
}
