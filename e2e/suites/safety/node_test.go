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
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// Node A is cut off with writes in its queue and is fenced; B writes; the volumes come back to
// A while it is still cut off. No target ever refuses A's old controllers, as with a kernel
// that retries for ever, so only the node's plugin can end them.
func TestAFencedNodeThatGetsItsVolumesBackWritesNothingOld(t *testing.T) {
	w, ctx := open(t), t.Context()
	w.Claim(layout.Drives()[0])
	raw, files := w.Create(suite.Partition, "raw", "tcp", "", "32Mi"), w.Create(suite.Partition, "files", "tcp", "ext4", "64Mi")
	volumes, paths := []*world.Volume{raw, files}, []string{flow.DevicePath, flow.DataDir + "/f"}
	write := func(i int, text string) string {
		return fmt.Sprintf("echo %s | dd of=%s bs=4096 conv=sync,fsync,notrunc 2>/dev/null", text, paths[i])
	}
	w.Start(nodeA, volumes...)
	for i, v := range volumes {
		w.In(v.Name, write(i, "first"))
	}
	heal := suite.Drop(t, suite.Guest(t, w.Lab, nodeA), "-p", "tcp", "--sport", "4420")
	w.Until("A has lost its connections", nodeA, "cat /sys/class/nvme/*/state | xargs", "connecting connecting")
	for i, v := range volumes {
		w.In(v.Name, "("+write(i, "old-write-of-A")+") >/dev/null 2>&1 &")
	}
	w.Until("A's writes are queued", nodeA, "ps -o stat= -C dd | cut -c1 | xargs", "D D")

	// What Kubernetes does for a node that is out of service, without the taint, which would
	// end the node's plugin too.
	for i, v := range volumes {
		w.Must(w.Client().Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: v.Name}}, client.GracePeriodSeconds(0)))
		w.Must(w.CreatePod(ctx, v.Pod(fmt.Sprint("b-", i), nodeB)))
	}
	w.Must(w.Client().Patch(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeA}}, taint(`[{"key":"node.kubernetes.io/out-of-service","effect":"NoSchedule"}]`)))
	for i := range volumes {
		w.Must(w.WaitRunning(ctx, fmt.Sprint("b-", i), nodeB))
		w.In(fmt.Sprint("b-", i), write(i, "newer-write-of-B"))
		w.Must(w.DeletePod(ctx, fmt.Sprint("b-", i)))
	}
	w.Must(w.Client().Patch(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeA}}, taint("null")))
	for _, v := range volumes {
		v.Name += "-again"
		w.Must(w.CreatePod(ctx, v.Pod(v.Name, nodeA)))
	}
	w.waitAttached(nodeA, len(volumes))
	w.Until("the plugin has ended the old pods' writes", nodeA, "ps -o stat= -C dd | xargs", "")
	heal()

	for i, v := range volumes {
		w.Must(w.WaitRunning(ctx, v.Name, nodeA))
		if got := w.In(v.Name, fmt.Sprintf(`dd if=%s bs=4096 count=1 iflag=direct 2>/dev/null | tr -d '\000'`, paths[i])); got != "newer-write-of-B" {
			t.Errorf("%s has %q", v.Claim, got)
		}
	}
	w.Finish(volumes...)
}

func taint(list string) client.Patch {
	return client.RawPatch(client.Merge.Type(), []byte(`{"spec":{"taints":`+list+`}}`))
}

func (w safety) waitAttached(node string, count int) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), "the volumes are attached to "+node, func(ctx context.Context) (string, error) {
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
	w.Claim(layout.Drives()[0])
	volumes := []*world.Volume{w.Create(suite.Partition, "copied", "tcp", "ext4", "64Mi"), w.Create(suite.Partition, "open-ext4", "tcp", "ext4", "64Mi"), w.Create(suite.Partition, "open-xfs", "tcp", "xfs", "320Mi")}
	w.Start(nodeA, volumes...)
	for _, v := range volumes[1:] {
		w.In(v.Name, "touch "+flow.DataDir+"/held")
	}
	_, err := w.StartPod(ctx, flow.Pod{
		Name: "collector", Image: prepare.WorkloadImage, Node: nodeA, HostPath: "/var/lib/kubelet",
		Command: []string{"sh", "-ec", "set -- " + flow.DataDir + "/plugins/kubernetes.io/csi/*/*/globalmount/held; exec 3>>$1 4>>$2; touch /tmp/open; exec sleep 86400"},
	})
	w.Must(err)
	w.In("collector", "until [ -e /tmp/open ]; do sleep 1; done")
	w.On(nodeA, "dmesg -C")
	for _, v := range volumes {
		w.In(v.Name, "echo written-last >"+flow.DataDir+"/f")
		w.Must(w.DeletePod(ctx, v.Name))
	}
	w.waitAttached(nodeA, 0)
	if found := regexp.MustCompile(`.*(Aborting journal|lost a?sync page write|lost page write|log I/O error|writeback error).*`).FindString(w.On(nodeA, "dmesg")); found != "" {
		t.Errorf("a filesystem was alive when its device went: %s", found)
	}
	for _, v := range volumes {
		if got := w.On(storage, "mkdir -p /run/look; mount -t "+string(v.Partition.Spec.Filesystem)+" "+v.Device()+" /run/look; cat /run/look/f || true; umount /run/look"); got != "written-last" {
			t.Errorf("%s has %q", v.Name, got)
		}
	}
	w.Must(w.DeletePod(ctx, "collector"))
	w.Finish(volumes...)
}
