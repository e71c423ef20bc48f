package stuckplugin

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
)

const (
	// notReadyTime comes on top of the probes that kubelet has seen fail.
	notReadyTime = 30 * time.Second
	// startTime is how long a plugin may take to become ready. Until then a stuck plugin looks like a slow one.
	startTime = 15 * time.Minute
	// graceSeconds is short, because a plugin that does not answer has probably been killed already.
	graceSeconds = 10
	// killTime is how long kubelet may take after a grace period to kill a container and to remove its pod.
	killTime = 15 * time.Second
)

// deletion is the next step against a pod that may be stuck. It is due when the manager has seen the same deletion for
// the time after. So the clocks of the node and of the API server do not matter.
type deletion struct {
	pod types.UID
	// notReadySince tells one loss of readiness from the next. It is in seconds of the node's clock.
	notReadySince int64
	after         time.Duration
	// graceSeconds is 0 for a deletion by force.
	graceSeconds int64
	reason       string
}

// deletionOf never begins with force, so that kubelet gets the time to kill a plugin before its successor starts.
func deletionOf(pod *corev1.Pod) (next deletion, isSuspect bool) {
	if pod.DeletionTimestamp != nil {
		grace := time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, 0)) * time.Second
		return deletion{pod: pod.UID, after: grace + killTime, reason: "by force, because it has not ended after its grace period"}, true
	}
	container := runningButNotReady(pod)
	if container == nil {
		return deletion{}, false // it works, or kubelet restarts it
	}
	since := readinessChanged(pod)
	next = deletion{pod: pod.UID, notReadySince: since.Unix(), graceSeconds: graceSeconds}
	if container.StartedAt.Time.Before(since) {
		next.after, next.reason = notReadyTime, "because it runs, but is no longer ready"
	} else {
		next.after, next.reason = startTime, "because it runs, but has not become ready"
	}
	return next, true
}

func runningButNotReady(pod *corev1.Pod) *corev1.ContainerStateRunning {
	for _, c := range pod.Status.ContainerStatuses {
		if !c.Ready && c.State.Running != nil {
			return c.State.Running
		}
	}
	return nil
}

func readinessChanged(pod *corev1.Pod) time.Time {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.ContainersReady {
			return c.LastTransitionTime.Time
		}
	}
	return time.Time{}
}
