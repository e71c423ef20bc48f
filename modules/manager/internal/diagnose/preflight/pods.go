package preflight

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// podOf is a pod of the component on the node, or on any if that is empty; a ready one first.
func (c *Cluster) podOf(component explain.Component, node string) *corev1.Pod {
	var found *corev1.Pod
	for i := range c.Pods {
		pod := &c.Pods[i]
		if pod.Labels[explain.ComponentLabel] == string(component) && (node == "" || nodeOf(pod) == node) && (found == nil || explain.PodReady(pod)) {
			found = pod
		}
	}
	return found
}

// nodeOf also knows the node of a DaemonSet's pod that could not be scheduled.
func nodeOf(pod *corev1.Pod) string {
	a := pod.Spec.Affinity
	if pod.Spec.NodeName != "" || a == nil || a.NodeAffinity == nil || a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return pod.Spec.NodeName
	}
	for _, term := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		for _, field := range term.MatchFields {
			if field.Key == "metadata.name" && len(field.Values) == 1 {
				return field.Values[0]
			}
		}
	}
	return ""
}

// checkPod adds a finding unless the pod is ready, and reports whether it is.
func (c *Cluster) checkPod(s subject, check string, pod *corev1.Pod) bool {
	if explain.PodReady(pod) {
		return true
	}
	_, problem := explain.PodProblem(pod)
	s.add(Failed, check, fmt.Sprintf("pod %s is not ready: %s", pod.Name, problem),
		fmt.Sprintf("kubectl -n %[1]s describe pod %[2]s; kubectl -n %[1]s logs --all-containers %[2]s", pod.Namespace, pod.Name))
	return false
}

// mountFailed reports whether kubelet could not mount this volume of a pod that has not started.
func (c *Cluster) mountFailed(pod *corev1.Pod, volume string) bool {
	return pod.Status.Phase == corev1.PodPending && slices.ContainsFunc(c.Events, func(e corev1.Event) bool {
		return e.InvolvedObject.UID == pod.UID && e.Reason == "FailedMount" && strings.Contains(e.Message, `volume "`+volume+`"`)
	})
}

func hostPathOf(pod *corev1.Pod, volume string) string {
	for _, v := range pod.Spec.Volumes {
		if v.Name == volume && v.HostPath != nil {
			return v.HostPath.Path
		}
	}
	return ""
}
