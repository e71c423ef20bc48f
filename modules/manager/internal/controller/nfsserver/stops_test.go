package nfsserver

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAMoveIsTimedFromTheEndOfTheLastServer(t *testing.T) {
	ready := &corev1.Pod{Status: corev1.PodStatus{
		Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}},
	}}
	all, s := stops{}, &state{clients: []*v1alpha1.NVMeVolumeAttachment{{}}}
	never, stopped := time.Time{}, time.Unix(2, 0)
	for second, step := range []struct {
		pod  *corev1.Pod
		want time.Time
	}{{nil, never}, {ready, never}, {nil, stopped}, {nil, stopped}, {ready, never}} {
		s.pod = step.pod
		all.observe(s, time.Unix(int64(second), 0))
		if got := all[s.volume]; !got.Equal(step.want) {
			t.Errorf("after %d s it has stopped at %v, want %v", second, got, step.want)
		}
	}
	if all.observe(&state{}, never); len(all) > 0 {
		t.Errorf("a volume without clients is remembered: %v", all)
	}
}
