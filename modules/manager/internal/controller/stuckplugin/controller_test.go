package stuckplugin

import (
	"context"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// cluster has one node and its plugin. It records deletions, and carries none out.
type cluster struct {
	client.Client
	pod       *corev1.Pod
	nodeReady corev1.ConditionStatus
	graces    []int64
}

func (c *cluster) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	switch o := into.(type) {
	case *corev1.Pod:
		c.pod.DeepCopyInto(o)
	case *corev1.Node:
		o.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: c.nodeReady}}
	}
	return nil
}

func (c *cluster) Delete(_ context.Context, _ client.Object, options ...client.DeleteOption) error {
	c.graces = append(c.graces, *(&client.DeleteOptions{}).ApplyOptions(options).GracePeriodSeconds)
	return nil
}

// reconcileUntilDeleted follows the reconciler's requeues, and returns how long they took. It gives up after an hour.
func (c *cluster) reconcileUntilDeleted(t *testing.T, before func(elapsed time.Duration)) (elapsed time.Duration) {
	t.Helper()
	start := time.Now()
	r := &Reconciler{
		Client: c, Recorder: &events.FakeRecorder{}, Clock: func() time.Time { return start.Add(elapsed) },
		pods: c, suspects: map[string]suspect{},
	}
	for elapsed < time.Hour {
		before(elapsed)
		result, err := r.Reconcile(t.Context(), ctrl.Request{})
		if err != nil {
			t.Fatal(err)
		}
		if result.RequeueAfter == 0 {
			break
		}
		elapsed += result.RequeueAfter
	}
	return elapsed
}

// ago is by the clock of a node that is years behind.
func ago(d time.Duration) metav1.Time {
	return metav1.NewTime(time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC).Add(-d))
}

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

func silent() *corev1.Pod { return plugin(running(time.Hour), corev1.ConditionFalse, time.Minute) }

func deleted(graceSeconds int64) *corev1.Pod {
	pod := silent()
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = new(ago(0)), &graceSeconds
	return pod
}

func TestWhichPluginIsDeletedAndWhen(t *testing.T) {
	crashed := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	for name, want := range map[string]struct {
		pod    *corev1.Pod
		after  time.Duration
		graces []int64
	}{
		"not started":                   {pod: &corev1.Pod{}},
		"ready":                         {pod: plugin(running(time.Hour), corev1.ConditionTrue, time.Minute)},
		"waiting for kubelet's restart": {pod: plugin(crashed, corev1.ConditionFalse, time.Hour)},
		"no longer ready":               {silent(), 30 * time.Second, []int64{10}},
		"never ready":                   {plugin(running(time.Hour), corev1.ConditionFalse, time.Hour), 15 * time.Minute, []int64{10}},
		"restarted, and not ready yet":  {plugin(running(time.Minute), corev1.ConditionFalse, time.Hour), 15 * time.Minute, []int64{10}},
		"deleted by an upgrade":         {deleted(90), 105 * time.Second, []int64{0}},
		"deleted by the manager":        {deleted(10), 25 * time.Second, []int64{0}},
	} {
		c := &cluster{pod: want.pod, nodeReady: corev1.ConditionTrue}
		after := c.reconcileUntilDeleted(t, func(time.Duration) {})
		if after != want.after || !slices.Equal(c.graces, want.graces) {
			t.Errorf("a plugin that is %s is deleted after %s with the grace periods %v", name, after, c.graces)
		}
	}
}

func TestTheWaitBeginsWhenTheNodeIsReady(t *testing.T) {
	for _, status := range []corev1.ConditionStatus{corev1.ConditionFalse, corev1.ConditionUnknown} {
		c := &cluster{pod: silent()}
		after := c.reconcileUntilDeleted(t, func(elapsed time.Duration) {
			c.nodeReady = corev1.ConditionTrue
			if elapsed > 0 && elapsed < 5*time.Minute {
				c.nodeReady = status
			}
		})
		if after != 5*time.Minute+30*time.Second || len(c.graces) != 1 {
			t.Errorf("on a node that is %s for five minutes, the deletions %v come after %s", status, c.graces, after)
		}
	}
}

func TestAPluginThatWasReadyInBetweenGetsANewWait(t *testing.T) {
	c := &cluster{pod: silent(), nodeReady: corev1.ConditionTrue}
	after := c.reconcileUntilDeleted(t, func(elapsed time.Duration) {
		if elapsed > 0 {
			c.pod = plugin(running(time.Hour), corev1.ConditionFalse, time.Second)
		}
	})
	if after != time.Minute {
		t.Errorf("it is deleted after %s", after)
	}
}
