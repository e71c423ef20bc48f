package stuckplugin

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var now = time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)

func ago(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }

func running(d time.Duration) corev1.ContainerState {
	return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: ago(d)}}
}

// plugin returns a pod whose readiness has last changed this long ago.
func plugin(state corev1.ContainerState, ready corev1.ConditionStatus, changed time.Duration) *corev1.Pod {
	return &corev1.Pod{Status: corev1.PodStatus{
		Conditions:        []corev1.PodCondition{{Type: corev1.ContainersReady, Status: ready, LastTransitionTime: ago(changed)}},
		ContainerStatuses: []corev1.ContainerStatus{{Ready: ready == corev1.ConditionTrue, State: state}},
	}}
}

func deleted(graceEnded time.Duration) *corev1.Pod {
	pod := plugin(running(time.Hour), corev1.ConditionTrue, time.Hour)
	pod.DeletionTimestamp = new(ago(graceEnded))
	return pod
}

func TestPluginsThatASuccessorWouldNotHelpAreLeftAlone(t *testing.T) {
	crashed := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	for name, pod := range map[string]*corev1.Pod{
		"not started":                   {},
		"ready":                         plugin(running(time.Hour), corev1.ConditionTrue, time.Minute),
		"never ready":                   plugin(running(time.Hour), corev1.ConditionFalse, time.Hour),
		"restarted, and not ready yet":  plugin(running(time.Minute), corev1.ConditionFalse, time.Hour),
		"waiting for kubelet's restart": plugin(crashed, corev1.ConditionFalse, time.Hour),
	} {
		if next, isSuspect := deletionOf(pod); isSuspect {
			t.Errorf("a plugin that is %s gets %+v", name, next)
		}
	}
}

func TestAStuckPluginIsDeletedFirstWithAGracePeriodAndThenByForce(t *testing.T) {
	node := func(status corev1.ConditionStatus, since time.Duration) corev1.NodeCondition {
		return corev1.NodeCondition{Status: status, LastTransitionTime: ago(since)}
	}
	ready := node(corev1.ConditionTrue, time.Hour)
	for name, c := range map[string]struct {
		pod       *corev1.Pod
		node      corev1.NodeCondition
		wantWait  time.Duration
		wantGrace int64
	}{
		"silent for a moment":          {plugin(running(time.Hour), corev1.ConditionFalse, time.Second), ready, 29 * time.Second, 10},
		"silent for long":              {plugin(running(time.Hour), corev1.ConditionFalse, time.Minute), ready, 0, 10},
		"in its grace period":          {deleted(-time.Minute), ready, 75 * time.Second, 0},
		"after its grace period":       {deleted(15 * time.Second), ready, 0, 0},
		"on a node that shuts down":    {deleted(time.Hour), node(corev1.ConditionFalse, time.Hour), time.Minute, 0},
		"on an unreachable node":       {deleted(time.Hour), node(corev1.ConditionUnknown, time.Hour), time.Minute, 0},
		"on a node that has just come": {deleted(time.Hour), node(corev1.ConditionTrue, 10*time.Second), 50 * time.Second, 0},
	} {
		next, isSuspect := deletionOf(c.pod)
		wait := max(next.wait(c.node, now), 0)
		if !isSuspect || wait != c.wantWait || next.graceSeconds != c.wantGrace {
			t.Errorf("a plugin %s gets %+v after %s", name, next, wait)
		}
	}
}
