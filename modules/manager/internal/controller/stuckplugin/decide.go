package stuckplugin

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// notReadyTime comes on top of the probes that kubelet has seen fail.
	notReadyTime = 30 * time.Second
	// graceSeconds is short, because a plugin that does not answer has probably been killed already.
	graceSeconds = 10
	// killTime is how long kubelet may take after a grace period to kill a container and to remove its pod.
	killTime = 15 * time.Second
	// reportTime is how long the kubelet of a node that has returned may take to report its pods.
	reportTime = time.Minute
)

// deletion is the next step against a pod that may be stuck.
type deletion struct {
	notBefore time.Time
	// graceSeconds is 0 for a deletion by force.
	graceSeconds int64
	reason       string
}

// deletionOf never begins with force. So kubelet has killed a plugin before its successor starts.
func deletionOf(pod *corev1.Pod) (next deletion, isSuspect bool) {
	if pod.DeletionTimestamp != nil {
		return deletion{notBefore: pod.DeletionTimestamp.Add(killTime), reason: "by force, because it has not ended after its grace period"}, true
	}
	since, wasReady := notReadySince(pod)
	if !wasReady {
		return deletion{}, false
	}
	return deletion{notBefore: since.Add(notReadyTime), graceSeconds: graceSeconds, reason: "because it runs, but is no longer ready"}, true
}

// notReadySince returns when a pod has stopped being ready, if its container has been running since before then.
// A successor would not help a plugin that has never been ready, and kubelet restarts one that has ended.
func notReadySince(pod *corev1.Pod) (since time.Time, wasReady bool) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.ContainersReady && c.Status == corev1.ConditionFalse {
			since = c.LastTransitionTime.Time
		}
	}
	for _, c := range pod.Status.ContainerStatuses {
		if !c.Ready && c.State.Running != nil && c.State.Running.StartedAt.Time.Before(since) {
			return since, true
		}
	}
	return time.Time{}, false
}

// wait returns how long to wait before the next look at the pod. The deletion is due if that is not positive.
// A node that is not ready could start no successor, and may be shutting down, for which it needs its plugin.
func (d deletion) wait(nodeReady corev1.NodeCondition, now time.Time) time.Duration {
	if nodeReady.Status != corev1.ConditionTrue {
		return reportTime
	}
	return max(d.notBefore.Sub(now), nodeReady.LastTransitionTime.Add(reportTime).Sub(now))
}
