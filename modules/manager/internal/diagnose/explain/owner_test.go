package explain

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestAWaitingContainerSaysWhy(t *testing.T) {
	for want, waiting := range map[string]*corev1.ContainerStateWaiting{
		"container agent waits: back-off 40s":      {Reason: "CrashLoopBackOff", Message: "back-off 40s"},
		"container agent waits: ContainerCreating": {Reason: "ContainerCreating"},
	} {
		pod := &corev1.Pod{}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "agent", State: corev1.ContainerState{Waiting: waiting}}}
		if _, got := PodProblem(pod); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
