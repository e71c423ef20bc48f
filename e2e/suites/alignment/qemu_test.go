package alignment

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	qemuDir = "/var/tmp/qemu"
	// runQEMU opens the disk as KubeVirt has it opened, and writes and reads through QEMU's block layer.
	runQEMU = `cd ` + qemuDir + `
printf '%s\n' 'qemu-io disk "write -P 0x5a 1M 1M"' 'qemu-io disk flush' 'qemu-io disk "read -P 0x5a 1M 1M"' quit |
QEMU_MODULE_DIR=$PWD ./ld-linux-x86-64.so.2 --library-path $PWD ./qemu-system-x86_64 -machine none -accel tcg -nodefaults -display none -monitor stdio \
  -drive id=disk,if=none,format=raw,cache=none,aio=native,file=` + flow.DevicePath + ` 2>&1`
)

func TestQEMUWritesToAReplicatedVolume(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-qemu")
	w.Provide(suite.Partition)
	v := w.Request(raw("disk"), class(labels.Set{"replicas": "2"}))
	w.Unpack(prepare.StepQEMU, world.NodeA, qemuDir)
	pod := w.Bound(v).Pod(v.Name, world.NodeA)
	pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "qemu", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: qemuDir}}})
		spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "qemu", MountPath: qemuDir}}
	}
	_, err := w.StartPod(t.Context(), pod)
	w.Must(err)

	said := w.In(v.Name, runQEMU)
	if !strings.Contains(said, "wrote 1048576/1048576") || !strings.Contains(said, "read 1048576/1048576") || strings.Contains(said, "failed") {
		t.Fatalf("QEMU says:\n%q", said)
	}
	if got := w.In(v.Name, "dd if="+flow.DevicePath+" bs=1M skip=1 count=1 iflag=direct 2>/dev/null | tr -cd Z | wc -c"); got != "1048576" {
		t.Errorf("the volume has %s of the bytes that QEMU wrote", got)
	}
	w.MustSurviveMisalignedBuffers(v)
	w.MustHeal(v)
	mustBeUnnoticed(w)
	t.Logf("Linux %s; the devices: %s", w.On(world.NodeA, "uname -r"), w.On(world.NodeA, "cat /sys/block/dm-*/dm/name | cut -d- -f2 | sort | uniq -c | xargs"))
	w.On(world.NodeA, "rm -r "+qemuDir)
	w.Finish(v)
}
