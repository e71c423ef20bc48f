package pools

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// source is the zvol that the first parts share.
const source = "source"

// The snapshot was taken while its source was mounted, so the copy has a journal to
// replay, which the first of its readers does alone.
func read(t *testing.T, w *world) {
	const name, snapshot = "readers", "snapshot"
	ctx := t.Context()
	original := w.provision(t, flow.Claim{Name: source, Size: "256Mi"})
	w.start(t, source, first)
	was := w.write(t, source)
	taken, err := w.TakeSnapshot(ctx, snapshot, snapshotClass, source)
	suite.Must(t, err)
	w.mustHold(t, original.Status.DatasetPath, taken.Status.BackendName)
	volume := w.provision(t, flow.Claim{Name: name, Size: "320Mi", AccessMode: corev1.ReadOnlyMany, From: flow.FromSnapshot(snapshot)})
	pods := map[string]string{name + "-1": first, name + "-2": second}
	for pod, node := range pods {
		suite.Must(t, w.CreatePod(ctx, flow.Pod{Name: pod, Image: prepare.WorkloadImage, Claim: name, Node: node}))
	}
	for pod, node := range pods {
		suite.Must(t, w.WaitRunning(ctx, pod, node))
		w.mustHave(t, pod, node, was)
		if out, err := w.Exec(ctx, pod, "sh", "-c", "echo x >"+flow.DataDir+"/more"); err == nil {
			t.Errorf("pod %s has written: %s", pod, out)
		}
		mib, err := w.FilesystemMiB(ctx, pod)
		suite.Must(t, err)
		if mib < 270 {
			t.Errorf("the filesystem in pod %s has %d MiB, want those of the 320 MiB of the claim less its own tables", pod, mib)
		}
		flags, err := suite.Guest(t, w.lab, node).Output(ctx, "sh", "-c", readOnly, identity.NamespaceUUID(string(volume.UID)))
		suite.Must(t, err)
		if strings.TrimSpace(flags) != "1" {
			t.Errorf("the device on %s takes writes: blockdev --getro says %q", node, flags)
		}
	}
	volume, err = w.PoolVolume(ctx, name)
	suite.Must(t, err)
	if !volume.Status.Filesystem.Recovered() {
		t.Errorf("two nodes read Volume %s, and it does not say that its journal was replayed: %+v", volume.Name, volume.Status.Filesystem)
	}
	for pod := range pods {
		suite.Must(t, w.DeletePod(ctx, pod))
	}
	suite.Must(t, w.DeleteClaim(ctx, name))
	suite.Must(t, w.DeleteSnapshot(ctx, snapshot))
}

// readOnly prints whether the device with this namespace UUID takes no writes.
const readOnly = `for n in /sys/class/nvme-subsystem/*/nvme*n*; do
	[ "$(cat $n/uuid)" != "$0" ] || blockdev --getro /dev/$(ls $n/holders)
done`

// Nobody can take over a snapshot that nothing was made of.
func snapshotKeeps(t *testing.T, w *world) {
	const name, only = source, "only"
	ctx := t.Context()
	suite.Must(t, w.DeletePod(ctx, name))
	suite.Must(t, w.WaitDetached(ctx, name))
	volume, err := w.PoolVolume(ctx, name)
	suite.Must(t, err)
	taken, err := w.TakeSnapshot(ctx, only, snapshotClass, name)
	suite.Must(t, err)
	gone, err := w.RequestDeletion(ctx, name)
	suite.Must(t, err)
	suite.Must(t, w.WaitVolume(ctx, volume.Name, v1alpha1.ConditionExported, v1alpha1.ReasonHasDependants, taken.Name))
	w.mustHold(t, volume.Status.DatasetPath, taken.Status.BackendName)
	suite.Must(t, w.DeleteSnapshot(ctx, only))
	suite.Must(t, gone(ctx))
	w.mustHold(t)
}
