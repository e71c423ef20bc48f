package safety

import (
	"context"
	"fmt"
	"regexp"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// Node A is cut off with writes in its queue and is fenced; B writes; the volumes come back to
// A while it is still cut off. No target ever refuses A's old controllers, as with a kernel
// that retries for ever, so only the node's plugin can end them.
func TestAFencedNodeThatGetsItsVolumesBackWritesNothingOld(t *testing.T) {
	w, ctx := open(t), t.Context()
	w.claim(layout.Drives()[0])
	raw, files := w.provision("raw", "tcp", "", "32Mi"), w.provision("files", "tcp", "ext4", "64Mi")
	volumes, paths := []*volume{raw, files}, []string{flow.DevicePath, flow.DataDir + "/f"}
	write := func(i int, text string) string {
		return fmt.Sprintf("echo %s | dd of=%s bs=4096 conv=sync,fsync,notrunc 2>/dev/null", text, paths[i])
	}
	w.start(nodeA, volumes...)
	for i, v := range volumes {
		w.in(v.name, write(i, "first"))
	}
	heal := suite.Drop(t, suite.Guest(t, w.lab, nodeA), "-p", "tcp", "--sport", "4420")
	w.until("A has lost its connections", nodeA, "cat /sys/class/nvme/*/state | xargs", "connecting connecting")
	for i, v := range volumes {
		w.in(v.name, "("+write(i, "old-write-of-A")+") >/dev/null 2>&1 &")
	}
	w.until("A's writes are queued", nodeA, "ps -o stat= -C dd | cut -c1 | xargs", "D D")

	// What Kubernetes does for a node that is out of service, without the taint, which would
	// end the node's plugin too.
	for i, v := range volumes {
		w.must(w.Client().Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: v.name}}, client.GracePeriodSeconds(0)))
		w.must(w.CreatePod(ctx, v.pod(fmt.Sprint("b-", i), nodeB)))
	}
	w.must(w.Client().Patch(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeA}}, taint(`[{"key":"node.kubernetes.io/out-of-service","effect":"NoSchedule"}]`)))
	for i := range volumes {
		w.must(w.WaitRunning(ctx, fmt.Sprint("b-", i), nodeB, patience))
		w.in(fmt.Sprint("b-", i), write(i, "newer-write-of-B"))
		w.must(w.DeletePod(ctx, fmt.Sprint("b-", i)))
	}
	w.must(w.Client().Patch(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeA}}, taint("null")))
	for _, v := range volumes {
		v.name += "-again"
		w.must(w.CreatePod(ctx, v.pod(v.name, nodeA)))
	}
	w.waitAttached(nodeA, len(volumes))
	w.until("the plugin has ended the old pods' writes", nodeA, "ps -o stat= -C dd | xargs", "")
	heal()

	for i, v := range volumes {
		w.must(w.WaitRunning(ctx, v.name, nodeA, patience))
		if got := w.in(v.name, fmt.Sprintf(`dd if=%s bs=4096 count=1 iflag=direct 2>/dev/null | tr -d '\000'`, paths[i])); got != "newer-write-of-B" {
			t.Errorf("%s has %q", v.claim, got)
		}
	}
	w.finish(volumes...)
}

func taint(list string) client.Patch {
	return client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"taints":`+list+`}}`))
}

func (w *world) waitAttached(node string, count int) {
	w.t.Helper()
	w.must(flow.Eventually(w.t.Context(), "the volumes are attached to "+node, patience, func(ctx context.Context) (string, error) {
		var all storagev1.VolumeAttachmentList
		attached := 0
		err := w.Client().List(ctx, &all)
		for _, a := range all.Items {
			if a.Spec.NodeName == node && a.Status.Attached {
				attached++
			}
		}
		if attached != count {
			return fmt.Sprintf("%d are", attached), err
		}
		return "", err
	}))
}

// A log collector with the host path /var/lib/kubelet has private copies of all mounts, and
// files of two of them open.
func TestAFilesystemIsAtRestBeforeItsDeviceGoes(t *testing.T) {
	w, ctx := open(t), t.Context()
	w.claim(layout.Drives()[0])
	volumes := []*volume{w.provision("copied", "tcp", "ext4", "64Mi"), w.provision("open-ext4", "tcp", "ext4", "64Mi"), w.provision("open-xfs", "tcp", "xfs", "320Mi")}
	w.start(nodeA, volumes...)
	for _, v := range volumes[1:] {
		w.in(v.name, "touch "+flow.DataDir+"/held")
	}
	_, err := w.StartPod(ctx, flow.Pod{
		Name: "collector", Image: prepare.WorkloadImage, Node: nodeA, HostPath: "/var/lib/kubelet",
		Command: []string{"sh", "-ec", "set -- " + flow.DataDir + "/plugins/kubernetes.io/csi/*/*/globalmount/held; exec 3>>$1 4>>$2; touch /tmp/open; exec sleep 86400"},
	})
	w.must(err)
	w.in("collector", "until [ -e /tmp/open ]; do sleep 1; done")
	w.on(nodeA, "dmesg -C")
	for _, v := range volumes {
		w.in(v.name, "echo written-last >"+flow.DataDir+"/f")
		w.must(w.DeletePod(ctx, v.name))
	}
	w.waitAttached(nodeA, 0)
	if found := regexp.MustCompile(`.*(Aborting journal|lost a?sync page write|lost page write|log I/O error|writeback error).*`).FindString(w.on(nodeA, "dmesg")); found != "" {
		t.Errorf("a filesystem was alive when its device went: %s", found)
	}
	for _, v := range volumes {
		if got := w.on(storage, "mkdir -p /run/look; mount -t "+string(v.partition.Spec.Filesystem)+" "+v.device()+" /run/look; cat /run/look/f || true; umount /run/look"); got != "written-last" {
			t.Errorf("%s has %q", v.name, got)
		}
	}
	w.must(w.DeletePod(ctx, "collector"))
	w.finish(volumes...)
}
