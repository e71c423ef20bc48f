package kubelet

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The agent does without the host's processes, and the reason why it is privileged holds: no
// capability lets a container open a drive.
func TestTheAgentHasFewPrivileges(t *testing.T) {
	const storage = world.Storage
	w := world.Open(t, "e2e-kubelet")
	if own, host, _ := strings.Cut(w.On(storage, "readlink /proc/$(pgrep -xo distort-agent)/ns/pid /proc/1/ns/pid"), "\n"); own == host {
		w.T.Errorf("the agent is in the host's PID namespace %s", host)
	}
	ctx, grace := w.T.Context(), int64(0)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "capable"}, Spec: corev1.PodSpec{
		NodeName: storage, DNSPolicy: corev1.DNSDefault, TerminationGracePeriodSeconds: &grace,
		Volumes: []corev1.Volume{{Name: "dev", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/dev"}}}},
		Containers: []corev1.Container{{
			Name: "main", Image: prepare.WorkloadImage, ImagePullPolicy: corev1.PullNever, Command: []string{"sleep", "3600"},
			VolumeMounts:    []corev1.VolumeMount{{Name: "dev", MountPath: "/host/dev"}},
			SecurityContext: &corev1.SecurityContext{Capabilities: &corev1.Capabilities{Add: []corev1.Capability{"ALL"}}},
		}},
	}}
	w.Must(w.Client().Create(ctx, pod))
	w.Must(w.WaitRunning(ctx, pod.Name, storage))
	for _, device := range []string{w.On(storage, "echo "+world.DrivePath(layout.Drives()[1])), "/dev/mapper/control"} {
		if out := w.In(pod.Name, "dd if=/host"+device+" count=0 2>&1 || true"); !strings.Contains(out, "Operation not permitted") {
			w.T.Errorf("a pod with every capability opens %s: %s", device, out)
		}
	}
	w.Must(w.DeletePod(ctx, pod.Name))
}
