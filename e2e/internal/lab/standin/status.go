package standin

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// now has the precision in which the API stores times.
func now() metav1.Time { return metav1.Now().Rfc3339Copy() }

// keepStatus writes the pod's status whenever the API has another one, until the pod is gone.
func (p *pod) keepStatus(ctx context.Context) {
	n := p.node
	var next *corev1.Pod
	written := ""
	due := func() bool {
		object := p.current()
		if object == nil {
			next = nil
			return true
		}
		if n.boot == nil || n.boot.Err() != nil || n.silent || object.ResourceVersion == written {
			return false
		}
		next = object.DeepCopy()
		p.fillStatus(&next.Status)
		return !equality.Semantic.DeepEqual(next.Status, object.Status)
	}
	for n.until(ctx, due) == nil && next != nil {
		if updated, err := n.Client.CoreV1().Pods(next.Namespace).UpdateStatus(ctx, next, metav1.UpdateOptions{}); err == nil && updated.ResourceVersion != next.ResourceVersion {
			written = next.ResourceVersion // the cache has that version a little longer
		} else {
			pause(ctx, firstRetry)
		}
	}
}

// fillStatus sets what kubelet reports. The caller holds the mutex.
func (p *pod) fillStatus(s *corev1.PodStatus) {
	s.StartTime, s.HostIP, s.PodIP = &p.begin, p.node.Address, p.address
	s.HostIPs, s.PodIPs = []corev1.HostIP{{IP: s.HostIP}}, []corev1.PodIP{{IP: s.PodIP}}
	s.ContainerStatuses, s.EphemeralContainerStatuses = nil, nil
	for _, c := range p.ephemeral {
		s.EphemeralContainerStatuses = append(s.EphemeralContainerStatuses, *c.status.DeepCopy())
	}
	ready, started, ended, failed := corev1.ConditionTrue, true, true, false
	for _, c := range p.containers {
		s.ContainerStatuses = append(s.ContainerStatuses, *c.status.DeepCopy())
		if !c.status.Ready {
			ready = corev1.ConditionFalse
		}
		state := c.status.State
		started = started && state.Waiting == nil
		ended = ended && c.endedForGood()
		failed = failed || state.Terminated != nil && state.Terminated.ExitCode != 0
	}
	switch {
	case ended && failed:
		s.Phase = corev1.PodFailed
	case ended:
		s.Phase = corev1.PodSucceeded
	case started:
		s.Phase = corev1.PodRunning
	}
	setCondition(s, corev1.PodInitialized, corev1.ConditionTrue)
	setCondition(s, corev1.ContainersReady, ready)
	setCondition(s, corev1.PodReady, ready)
}

func setCondition(s *corev1.PodStatus, kind corev1.PodConditionType, status corev1.ConditionStatus) {
	condition := corev1.PodCondition{Type: kind, Status: status, LastTransitionTime: now()}
	if i := slices.IndexFunc(s.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind }); i < 0 {
		s.Conditions = append(s.Conditions, condition)
	} else if s.Conditions[i].Status != status {
		s.Conditions[i] = condition
	}
}
