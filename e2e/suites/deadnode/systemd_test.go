package deadnode

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The scripts of a pod that never flushes. Each takes the file or the device. /tmp/round names the reboot that comes next.
const (
	// writeUntilTerm also takes the seconds that it needs to save its state.
	writeUntilTerm = `put() { dd of=%s bs=4k seek=$1 conv=sync,notrunc 2>/dev/null; }
trap 'sleep %d; echo saved-$(cat /tmp/round) | put 1; exit' TERM
while :; do date | put 2; sleep 1; done`
	writeBefore = `echo before-$(cat /tmp/round) | dd of=%s bs=4k conv=sync,notrunc 2>/dev/null`
	readState   = `dd if=%s bs=4k count=2 2>/dev/null | tr -d '\000' | xargs`
)

// countMountsAfterNetwork prints how many mounts of volumes systemd unmounts before it stops the network.
const countMountsAfterNetwork = `systemctl show --value -p After 'var-lib-kubelet-*globalmount.mount' 'var-lib-kubelet-*csi-*-mount.mount' | grep -cw network.target`

// killContainersEarly lasts until the node reboots.
const killContainersEarly = `cd /run/systemd; mkdir -p system.conf.d system/cri-containerd-.scope.d
printf '[Manager]\nDefaultTimeoutStopSec=45\n' >system.conf.d/zz-early.conf
printf '[Unit]\nDefaultDependencies=yes\n[Scope]\nTimeoutStopSec=45\n' >system/cri-containerd-.scope.d/early.conf
systemctl daemon-reload`

// dropFrom returns the end of a rule of iptables that drops all packets from a node.
func dropFrom(w *world.World, node string) string {
	w.T.Helper()
	from, err := layout.FindIn(w.Lab.Nodes(), node)
	w.Must(err)
	return " -s " + from.Address() + " -j DROP"
}

func stateFile(v *world.Volume) string {
	if v.Block {
		return flow.DevicePath
	}
	return flow.DataDir + "/state"
}

func startWriters(w *world.World, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		// Most pods take longer than the five seconds that logind would grant an inhibitor, and one ends long before them.
		seconds := 25
		if v.Block {
			seconds = 1
		}
		pod := v.Pod(v.Name, world.NodeA)
		pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
			spec.Containers[0].Command = []string{"sh", "-c", fmt.Sprintf(writeUntilTerm, stateFile(v), seconds)}
			spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}} // a slow reboot must not evict the pod
		}
		w.Must(w.CreatePod(w.T.Context(), pod))
	}
	for _, v := range volumes {
		awaitOn(w, v, world.NodeA)
	}
}

// beginRound has each pod write something that stays in the page cache, however slow the node is.
func beginRound(w *world.World, round string, volumes ...*world.Volume) {
	w.T.Helper()
	w.On(world.NodeA, "sysctl -q vm.dirty_writeback_centisecs=0")
	for _, v := range volumes {
		w.In(v.Name, "echo "+round+" >/tmp/round; "+fmt.Sprintf(writeBefore, stateFile(v)))
	}
}

func awaitNewContainer(w *world.World, v *world.Volume) {
	w.T.Helper()
	until(w, "pod "+v.Name+" has a new container", func() string {
		if _, err := w.Exec(w.T.Context(), v.Name, "test", "!", "-e", "/tmp/round"); err != nil {
			return err.Error()
		}
		return ""
	})
}

// mustHaveRound waits for the pods' new containers, and compares what they find with what was written in a round.
func mustHaveRound(w *world.World, round string, volumes ...*world.Volume) {
	w.T.Helper()
	for _, v := range volumes {
		awaitNewContainer(w, v)
		want := fmt.Sprintf("before-%[1]s saved-%[1]s", round)
		if got := w.In(v.Name, fmt.Sprintf(readState, stateFile(v))); got != want {
			w.T.Errorf("%s has %q, want %q", v.Claim, got, want)
		}
	}
}

func TestSystemdRebootsAStorageNodeWithAPod(t *testing.T) {
	w := openWithPodFailover(t, "e2e-storage-reboot")
	w.Provide(suite.Thin)
	stored, held := create(w, suite.Thin, "stored", second), create(w, suite.Thin, "held", first, second)
	startSaver(w, held, second, 1)
	w.Start(world.NodeA, stored)
	w.KeepWriting(stored)
	reboot(w, second)
	w.MustWriteOn(stored)
	w.MustHaveEveryWrite(stored)
	mustHaveSaved(w, held)
	w.MustHeal(held)
	w.Finish(stored, held)
}

func TestSystemdRebootsANodeUnderWritingPods(t *testing.T) {
	w := world.Open(t, "e2e-reboot")
	w.UseAllStorageNodes()
	w.Provide(suite.Partition)
	plain := w.Request(flow.Claim{Name: "plain", Size: "32Mi"}, class(suite.Partition, "ext4", second))
	raw := w.Request(flow.Claim{Name: "raw", Size: "32Mi", Block: true}, class(suite.Partition, "", first))
	replicated := w.Request(flow.Claim{Name: "replicated", Size: "32Mi"}, class(suite.Partition, "ext4", first, second))
	all := []*world.Volume{w.Bound(plain), w.Bound(raw), w.Bound(replicated)}
	startWriters(w, all...)
	w.Await(replicated, "has all its replicas", flow.Replicated)
	w.Until("both filesystems are unmounted before the network stops", world.NodeA, countMountsAfterNetwork+" || true", "4")

	// systemd 252 stops containers at the beginning of a shutdown, without waiting for them before it stops the network.
	w.Part("after a shutdown that was cancelled", func(w *world.World) {
		beginRound(w, "1", all...)
		w.On(world.NodeA, "shutdown --no-wall -r +4; shutdown --no-wall -c")
		reboot(w, world.NodeA)
		mustHaveRound(w, "1", all...)
		w.Await(replicated, "has all its replicas", flow.Replicated)
	})

	// The plugin gets its SIGTERM together with the pods here, too.
	w.Part("while a link is down until the shutdown has begun", func(w *world.World) {
		rule := " INPUT" + dropFrom(w, second)
		beginRound(w, "outage", all...)
		w.On(world.NodeA, "iptables -w -I"+rule)
		w.Until("the node has noticed the outage", world.NodeA, "grep -hx connecting /sys/class/nvme/*/state | sort -u", "connecting")
		restoreLink := "until systemctl is-system-running | grep -qx stopping; do sleep 1; done; sleep 12; iptables -w -D" + rule
		w.On(world.NodeA, "systemd-run --quiet --property=DefaultDependencies=no sh -c '"+restoreLink+"'")
		reboot(w, world.NodeA)
		mustHaveRound(w, "outage", all...)
		w.Await(replicated, "has all its replicas", flow.Replicated)
	})

	// After a reload it leaves the containers running until it has stopped all units.
	w.Part("after a reload of systemd, while a storage node is unreachable", func(w *world.World) {
		w.On(world.NodeA, "systemctl daemon-reload")
		beginRound(w, "2", all...)
		w.On(world.NodeA, "iptables -w -I INPUT"+dropFrom(w, second))
		reboot(w, world.NodeA)
		mustHaveRound(w, "2", raw, replicated)
		awaitNewContainer(w, plain) // any of its last writes may be lost
		w.Await(replicated, "has all its replicas", flow.Replicated)
	})

	// CRI-O has systemd stop all containers at the beginning. Fedora's systemd kills them after 45 s.
	w.Part("on a host that kills containers early, while all storage is unreachable", func(w *world.World) {
		beginRound(w, "early", all...)
		w.On(world.NodeA, killContainersEarly)
		w.On(world.NodeA, "iptables -w -I INPUT"+dropFrom(w, first)+"; iptables -w -I INPUT"+dropFrom(w, second))
		reboot(w, world.NodeA)
		for _, v := range all {
			awaitNewContainer(w, v)
		}
		w.Await(replicated, "has all its replicas", flow.Replicated)
	})

	w.Part("while the plugin is down, on a host without logind and D-Bus", func(w *world.World) {
		beginRound(w, "3", all...)
		w.On(world.NodeA, `systemctl stop kubelet.service
systemctl mask --runtime --now systemd-logind.service dbus.socket dbus.service
pkill -KILL -x distort-csi`)
		reboot(w, world.NodeA)
		mustHaveRound(w, "3", all...)
	})
	w.MustHeal(replicated)
	w.Finish(all...)
}
