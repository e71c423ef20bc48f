package livemigration

import (
	"bytes"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	qemuDir = "/var/tmp/qemu"
	// migrationPorts is where the ports of incoming migrations begin. Pods use their node's network, so each has its own.
	migrationPorts = 20000
)

// runQEMU opens the disk as KubeVirt has it opened, and gives its arguments to QEMU. It then follows the orders in /tmp/order.
//
// The command flush of qemu-io prints no error. So each write has -f, with which QEMU flushes it and prints an error of either.
// A write to the disk of a machine that has migrated would abort QEMU, so there is none during a migration.
const runQEMU = reporting + `
qmp() {
  echo "$1" >&3
  said=
  while read -r line <&4; do
    case $line in
    '{"QMP"'* | *'"event"'*) ;;
    '{"return"'*) said="$said $line"; return ;;
    '{"error"'*) fail "$1: $line" ;;
    *) said="$said $line" ;;
    esac
  done
  fail "QEMU has ended: $said"
}
await() {
  while qmp '{"execute":"'$1'"}'; do
    case $said in
    *'"status": "'$2'"'*) return ;;
    *'"status": "failed"'*) fail "$1: $said" ;;
    esac
    sleep 0.1
  done
}
block() {
  qmp '{"execute":"human-monitor-command","arguments":{"command-line":"qemu-io disk \"'"$1 -P $(($2 % 255 + 1)) $(($2 * 4096))"' 4096\""}}'
  case $said in
  *failed*) fail "$1 of block $2: $said" ;;
  *'4096/4096 bytes'*) ;;
  *) fail "$1 of block $2: $said" ;;
  esac
}
migrate() {
  qmp '{"execute":"migrate-set-capabilities","arguments":{"capabilities":[{"capability":"pause-before-switchover","state":'$2'}]}}'
  qmp '{"execute":"migrate","arguments":{"uri":"'$1'"}}'
}
obey() {
  case $1 in
  write) await query-status running; next=$2; [ $next = 0 ] || block read $((next - 1)) ;;
  stop) next= ;;
  migrate) migrate $2 false; await query-migrate completed; next= ;;
  cancel) migrate $2 true; await query-migrate pre-switchover; qmp '{"execute":"migrate_cancel"}'; await query-migrate cancelled ;;
  *) fail "unknown order $1" ;;
  esac
  echo "done $1"
}

trap '' PIPE
cd ` + qemuDir + `
mkfifo /tmp/commands /tmp/answers
QEMU_MODULE_DIR=$PWD ./ld-linux-x86-64.so.2 --library-path $PWD ./qemu-system-x86_64 -machine none -accel tcg -m 32 -nodefaults -display none -qmp stdio \
  -drive id=disk,if=none,format=raw,cache=none,aio=native,file=` + flow.DevicePath + ` "$@" </tmp/commands >/tmp/answers &
exec 3>/tmp/commands 4</tmp/answers
qmp '{"execute":"qmp_capabilities"}'
echo "done start"
next=
while sleep 0.25; do
  if [ -e /tmp/order ]; then read -r order </tmp/order; rm /tmp/order; obey $order; fi
  if [ -n "$next" ]; then block "write -f" $next; flushed $next; next=$((next + 1)); fi
done
fail "sleep has failed"`

// qemu is a pod with one QEMU.
type qemu struct {
	writer
	// uri is where it waits for a migration. It is empty for a machine that starts here.
	uri string
}

// pattern is the content of a block as qemu-io writes it.
func pattern(block int) []byte { return bytes.Repeat([]byte{byte(block%255 + 1)}, blockSize) }

func migrationURI(w *world.World, node string, number int) string {
	w.T.Helper()
	n, err := layout.FindIn(w.Lab.Nodes(), node)
	w.Must(err)
	return fmt.Sprintf("tcp:%s:%d", n.Address(), migrationPorts+number)
}

// create does not wait for the pod.
func (q *qemu) create(w *world.World, v *world.Volume) {
	w.T.Helper()
	pod := v.Pod(q.pod, q.node)
	pod.Command = []string{"sh", "-c", runQEMU, "sh"}
	if q.uri != "" {
		pod.Command = append(pod.Command, "-incoming", q.uri)
	}
	pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "qemu", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: qemuDir}}})
		spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "qemu", MountPath: qemuDir}}
	}
	w.Must(w.CreatePod(w.T.Context(), pod))
}

// awaitStart waits until QEMU has opened its disk.
func (q *qemu) awaitStart(w *world.World) {
	w.T.Helper()
	q.await(w, "starts QEMU", func(now progress) bool { return now.steps > 0 })
	w.Must(w.WaitRunning(w.T.Context(), q.pod, q.node))
}

// order waits until the pod has carried it out.
func (q *qemu) order(w *world.World, order string) {
	w.T.Helper()
	before := q.progress(w).steps
	w.In(q.pod, "echo "+order+" >/tmp/order.new; mv /tmp/order.new /tmp/order")
	q.await(w, "carries out "+order, func(now progress) bool { return now.steps > before })
}
