package deadnode

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
)

// startSaver starts a pod that writes to its volume some seconds after SIGTERM, without a flush.
func startSaver(w *world.World, v *world.Volume, node string, seconds int) {
	w.T.Helper()
	pod := v.Pod(v.Name, node)
	pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
		spec.Containers[0].Command = []string{"sh", "-c", fmt.Sprintf(`trap "sleep %d; echo saved >>%s; exit" TERM; while :; do sleep 1; done`, seconds, world.File)}
		// A slow reboot must not evict the pod. Tolerating NoSchedule too would exempt the pod from pod failover.
		spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}}
	}
	w.Must(w.CreatePod(w.T.Context(), pod))
	awaitOn(w, v, node)
	w.In(v.Name, "echo begun | dd conv=fsync of="+world.File)
}

func mustHaveSaved(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Must(w.WaitRestarted(w.T.Context(), v.Name))
	if got := w.In(v.Name, `tr -d '\000' <`+world.File+" | xargs"); got != "begun saved" {
		w.T.Errorf("%s has %q", v.Claim, got)
	}
}

func TestANodeWithPodsShutsDown(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-down")
	w.Provide(suite.Partition)
	plain, healthy, hit := create(w, suite.Partition, "plain", third), create(w, suite.Partition, "healthy", first, second), create(w, suite.Partition, "hit", first, third)

	w.Part("the host's mounts go before the pod has ended, as under systemd", func(w *world.World) {
		startSaver(w, healthy, world.NodeA, 6)
		w.On(world.NodeA, `touch /run/nologin; awk '$1 ~ /^.dev.(dm-|mapper)/ {print $2}' /proc/mounts | tac | xargs umount`)
		reboot(w, world.NodeA)
		mustHaveSaved(w, healthy)
	})

	w.Part("the API server and a storage node have gone first", func(w *world.World) {
		w.Start(world.NodeA, plain, hit)
		sums := map[*world.Volume]string{plain: w.Write(plain), hit: w.Write(hit)}
		w.Await(hit, "has all its replicas", flow.Replicated)
		away, err := layout.FindIn(w.Lab.Nodes(), third)
		w.Must(err)
		w.On(world.NodeA, fmt.Sprintf(`iptables -w -I INPUT -p tcp --sport %d -j DROP; iptables -w -I INPUT -s %s -j DROP
until [ $(cat /sys/class/nvme/*/state | grep -vc live) -ge 2 ]; do sleep 1; done`, layout.APIPort, away.Address()))
		reboot(w, world.NodeA)
		for v, sum := range sums {
			w.Must(w.WaitRestarted(w.T.Context(), v.Name))
			w.MustHave(v, sum)
		}
	})
	w.MustHeal(healthy, hit)
	w.Finish(plain, healthy, hit)
}

func TestTheClusterIsSwitchedOffAndOn(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-off"), t.Context()
	w.Provide(suite.Thin)
	a, b, replicated := create(w, suite.Thin, "a", third), create(w, suite.Thin, "b", second), create(w, suite.Thin, "replicated", first, second)

	w.Part("two nodes that use each other's volumes shut down together", func(w *world.World) {
		for v, node := range map[*world.Volume]string{a: second, b: third} {
			startSaver(w, v, node, 8)
			// Nothing is served by a node that is off, so neither may be much faster.
			w.On(node, `setsid -f sh -c 'trap "sleep 15; sync; sleep 5" TERM; sleep 9999' </dev/null >/dev/null 2>&1; sleep 1`)
		}
		reboot(w, second, third)
		mustHaveSaved(w, a)
		mustHaveSaved(w, b)
		w.Stop(a, b)
	})

	w.Part("as the manual says", func(w *world.World) {
		w.Await(replicated, "has all its replicas", flow.Replicated)
		sums, before := map[*world.Volume]string{}, replicated.Mirror.Status.Replicas
		for _, v := range []*world.Volume{a, replicated} {
			startSet(w, v, world.NodeA, nil)
			sums[v] = w.Write(v)
		}
		kubectl(w, "drain", "--selector", "kubernetes.io/hostname", "--pod-selector", "app.kubernetes.io/name!=distort", "--ignore-daemonsets", "--delete-emptydir-data", "--disable-eviction")
		w.Must(errors.Join(w.WaitDetached(ctx, a.Claim), w.WaitDetached(ctx, replicated.Claim)))
		reboot(w, first, second, third, world.NodeA, world.NodeB)
		until(w, "the agents and plugins are back", func() string {
			return w.On(first, "ls /sys/kernel/config/nvmet/ports | grep -q . || echo not yet") + w.On(second, "ls /sys/kernel/config/nvmet/ports | grep -q . || echo not yet")
		})
		kubectl(w, "wait", "rdmastoragenodes", "--all", "--for", "condition=Ready", "--timeout", "30m")
		kubectl(w, "uncordon", "--selector", "kubernetes.io/hostname")
		for v, sum := range sums {
			kubectl(w, "wait", "-n", w.Namespace, "pod/"+v.Name, "--for", "condition=Ready", "--timeout", "30m")
			v.Node = podOf(w, v).Spec.NodeName
			w.MustHave(v, sum)
			w.Must(w.DeleteSet(ctx, v.Claim))
		}
		w.MustHeal(replicated)
		for i, r := range replicated.Mirror.Status.Replicas {
			if !r.Since.Equal(&before[i].Since) {
				w.T.Errorf("replica %s was rebuilt", r.Name)
			}
		}
	})
	w.Finish(a, b, replicated)
}

// Talos kills the agent 10 s after SIGTERM. The test logs how long it took, since an emulated node may be slower.
func TestAFullNodeWithADeadDriveRebootsInOrder(t *testing.T) {
	const count, perPod = 100, 50
	w, ctx := world.Open(t, "e2e-full"), t.Context()
	w.Provide(suite.Thin)
	broken := create(w, suite.Thin, "broken", first)
	kubectl(w, "annotate", "nvmedevices", "--field-selector", "spec.nodeName="+first, "storage.distort.io/cordoned=true")
	w.Provide(suite.Thin)
	kubectl(w, "annotate", "nvmedevice", identity.DeviceName(first, layout.Drives()[1]), "storage.distort.io/cordoned-")
	parameters := class(suite.Thin, "", first)
	parameters["authentication"], parameters["keep-alive-tmo"] = "off", "60" // a hundred at once are too much for an emulated processor
	var volumes, pods []*world.Volume
	for i := range count {
		volumes = append(volumes, w.Request(flow.Claim{Name: fmt.Sprint("v", i), Size: "4Mi", Block: true}, parameters))
	}
	for _, v := range volumes {
		w.Bound(v)
	}
	for i, node := range layout.Consumers() {
		own := volumes[i*perPod:][:perPod]
		pod := own[0].Pod(own[0].Name, node)
		pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
			for _, v := range own[1:] {
				spec.Volumes = append(spec.Volumes, corev1.Volume{Name: v.Claim, VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: v.Claim}}})
				spec.Containers[0].VolumeDevices = append(spec.Containers[0].VolumeDevices, corev1.VolumeDevice{Name: v.Claim, DevicePath: flow.DevicePath + v.Claim})
			}
		}
		w.Must(w.CreatePod(ctx, pod))
		pods = append(pods, own[0])
	}
	for i, v := range pods {
		awaitOn(w, v, layout.Consumers()[i])
		w.In(v.Name, "for d in "+flow.DevicePath+"*; do echo kept | dd of=$d bs=4k conv=sync oflag=direct; done")
	}
	w.Start(world.NodeA, broken)
	w.Write(broken)
	removeDrive(w, first, w.DriveOf(first))
	reboot(w, first)
	for _, v := range pods {
		if got := w.In(v.Name, "for d in "+flow.DevicePath+`*; do dd if=$d bs=4k count=1 iflag=direct; done 2>/dev/null | tr -d '\000' | grep -c kept || true`); got != strconv.Itoa(perPod) {
			t.Errorf("pod %s reads %s of its %d volumes", v.Name, got, perPod)
		}
	}
	logs, err := exec.CommandContext(ctx, "grep", "-rh", "write caches", filepath.Join(w.Lab.LogDir(), "pods")).Output()
	t.Log(string(logs), err)
	kubectl(w, "annotate", "nvmedevices", "--all", "storage.distort.io/cordoned-")
	w.Finish(append(volumes, broken)...)
}
