package shared

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAccess(t *testing.T) {
	w := world.Open(t, "e2e-shared-access")
	w.UseAllStorageNodes()
	w.Provide(suite.Partition)
	v := w.Request(flow.Claim{Name: "data", Size: "256Mi", AccessMode: corev1.ReadWriteMany}, class(suite.Partition, "ext4", nil, first))
	mustWarn(w, v, "ProvisioningFailed", "sharedVolumes.enabled")

	const onNode = `sharedVolumes.nodeSelector.kubernetes\.io/hostname=`
	w.Configure(world.SharedVolumes, onNode+"nowhere")
	w.Bound(v)
	w.Part("a server that cannot start", func(w *world.World) {
		w.Must(w.CreatePod(t.Context(), v.Pod(v.Name, first)))
		mustWarn(w, v, v1alpha1.ReasonServerNotReady, "is not scheduled", "node affinity/selector")
		// If the pod went before its attach has failed, Kubernetes would detach only at the next change of the Node.
		_, err := w.WaitEvent(t.Context(), "Pod", v.Name, "FailedAttachVolume", "is not scheduled")
		w.Must(err)
		w.Stop(v)
		w.Must(w.CreatePod(t.Context(), v.Pod(v.Name, first)))
		w.UntilKubectl("Pending", "get", "pods", "-n", v.ServerKey().Namespace, "-l", v1alpha1.NFSServerLabel, "-o", "jsonpath={..phase}")
		w.Configure(onNode + world.NodeA)
		w.Must(w.WaitRunning(t.Context(), v.Name, first))
	})
	w.Part("an intruder", func(w *world.World) { intrude(w, v) })
	w.Part("a fenced client", func(w *world.World) { fence(w, v) })
	w.Part("deleted objects", func(w *world.World) { deleteObjects(w, v) })
	w.Part("memory pressure", func(w *world.World) { pressMemory(w, v) })
	w.Finish(v)
}

// sourceOf is what a pod has mounted, as ADDRESS:PATH.
func sourceOf(w *world.World, user *world.Volume) string {
	return w.In(user.Name, `awk '$2 == "`+flow.DataDir+`" {print $1}' /proc/mounts`)
}

// tryMount prints what a node can list of a path on the server.
func tryMount(w *world.World, node, source string) string {
	address, _, _ := strings.Cut(source, ":")
	const script = `mkdir -p /mnt/try; mount -i -t nfs4 -o vers=4.2,addr=%s %s /mnt/try 2>/dev/null || { echo refused; exit; }
ls /mnt/try 2>/dev/null || echo unlisted; umount -i /mnt/try`
	return w.On(node, fmt.Sprintf(script, address, source))
}

// intrude has root on a node that is not attached. The whole path, which only the client knows, shows that the rest is right.
func intrude(w *world.World, v *world.Volume) {
	mustPrint(w, v, "touch mine", "")
	source := sourceOf(w, v)
	parent, _, _ := strings.Cut(source, "/key-")
	address, _, _ := strings.Cut(source, ":")
	for path, want := range map[string]string{
		address + ":/": "unlisted", parent: "unlisted", parent + "/key-" + strings.Repeat("0", 32): "refused", source: "mine",
	} {
		if got := tryMount(w, world.NodeB, path); got != want {
			w.T.Errorf("a mount of %s: %s, want %s", path, got, want)
		}
	}
	_, key, _ := strings.Cut(source, "/key-")
	for _, kind := range []string{"nvmevolumeattachments", "volumeattachments", "events"} {
		if strings.Contains(w.Kubectl("get", kind, "-A", "-o", "json"), key) {
			w.T.Errorf("%s have the key of an export", kind)
		}
	}
}

// fence detaches a node whose pod goes on. Its next attachment must not bring the old mount back to life.
func fence(w *world.World, v *world.Volume) {
	rival := join(w, v, "rival", second)
	takeLock(w, rival, "lock")
	mustPrint(w, v, tryLock("lock"), "held")
	old := sourceOf(w, rival)
	attachment := w.Kubectl("get", "nvmevolumeattachments", "-n", v.ServerKey().Namespace, "--field-selector=spec.nodeID="+second, "-o", "name")
	w.Kubectl("delete", "-n", v.ServerKey().Namespace, attachment)
	mustPrint(w, v, tryLock("lock"), "free")
	const tryWrite = "if echo late 2>/dev/null | dd of=" + flow.DataDir + "/late conv=fsync 2>/dev/null; then echo written; else echo refused; fi"
	if got := w.In(rival.Name, tryWrite); got != "refused" {
		w.T.Errorf("the fenced client has %s", got)
	}
	leave(w, rival)
	awaitDetached(w, second)
	next := join(w, v, "next", second)
	mustPrint(w, next, "ls | xargs", "lock mine")
	if got := tryMount(w, world.NodeB, old); got != "refused" || sourceOf(w, next) == old {
		w.T.Errorf("the export of the fenced attachment is there again: %s", got)
	}
	leave(w, next)
}

// deleteObjects removes what the manager has created, one kind after the other.
func deleteObjects(w *world.World, v *world.Volume) {
	key := v.ServerKey()
	for i, kind := range []string{"service", "statefulset", "pvc", "pv"} {
		server := w.Server(v)
		w.Kubectl("delete", "-n", key.Namespace, kind, strings.TrimSuffix(key.Name, "-0"), "--wait=false")
		w.Kubectl("delete", "-n", key.Namespace, "pod", key.Name, "--ignore-not-found", "--wait=false")
		w.Server(v, server)
		mustPrint(w, v, fmt.Sprintf("echo %d | dd of=mine conv=fsync 2>/dev/null; cat mine", i), fmt.Sprint(i))
	}
}

// pressMemory writes twice the node's free memory from the server's own node.
func pressMemory(w *world.World, v *world.Volume) {
	const freeMiB = 96
	node := w.Server(v).Spec.NodeName
	neighbour := join(w, v, "neighbour", node)
	w.On(node, fmt.Sprintf(`sync; echo 3 >/proc/sys/vm/drop_caches; mkdir -p /mnt/ballast; mount -t ramfs ramfs /mnt/ballast
dd if=/dev/zero of=/mnt/ballast/file bs=1M count=$(awk '$1 == "MemAvailable:" {print int($2 / 1024) - %d}' /proc/meminfo) 2>/dev/null`, freeMiB))
	const half = "dd if=/dev/zero of=large-%d bs=1M count=%d conv=fsync 2>/dev/null"
	mustPrint(w, neighbour, fmt.Sprintf(half+" & "+half+"; wait $!; stat -c %%s large-* | uniq; rm large-*", 1, freeMiB, 2, freeMiB), fmt.Sprint(freeMiB<<20))
	w.On(node, "umount /mnt/ballast")
	w.Must(w.Kernels.Check())
	leave(w, neighbour)
}
