// Package placement tests the rules of classes and claims from the claim to the drive, and what snapshots cost.
package placement

import (
	"context"
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const namespace = "e2e-placement"

func request(w *world.World, b suite.Backend, name string, rules map[string]string) *world.Volume {
	class := b.Class("tcp", "")
	maps.Copy(class, rules)
	return w.Request(flow.Claim{Name: name, Size: "16Mi", Block: true}, class)
}

// drives waits for the volumes, and counts them by their drive.
func drives(w *world.World, volumes ...*world.Volume) map[string]int {
	counts := map[string]int{}
	for _, v := range volumes {
		counts[w.Bound(v).Partition.Spec.ParentDeviceSerialNumber]++
	}
	return counts
}

func refused(w *world.World, v *world.Volume, reason eligibility.Reason) {
	w.T.Helper()
	_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, "ProvisioningFailed", string(reason))
	w.Must(err)
}

func patch(w *world.World, o client.Object, text string) {
	w.T.Helper()
	w.Must(w.Client().Patch(w.T.Context(), o, client.RawPatch(client.Merge.Type(), []byte(text))))
}

func claimOf(drive string) client.Object {
	return &v1alpha1.NVMeDeviceClaim{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.DefaultNamespace, Name: flow.DriveClaimName(drive)}}
}

func TestRules(t *testing.T) {
	w := world.Open(t, namespace)
	w.Claim(layout.Drives()...)
	w.Part("siblings go to different drives, or wait for another node", func(w *world.World) {
		var all []*world.Volume
		for i := range layout.Drives() {
			all = append(all, request(w, suite.Partition, fmt.Sprint("data-db-", i), nil))
		}
		if got := drives(w, all...); len(got) != len(all) {
			w.T.Errorf("volumes by drive: %v", got)
		}
		strict := request(w, suite.Partition, "data-db-9", map[string]string{"spread": "required"})
		refused(w, strict, "(spread is required)")
		w.Remove(all...)
		w.Remove(w.Bound(strict))
	})
	w.Part("a few thin volumes leave drives to other classes", func(w *world.World) {
		var all []*world.Volume
		for i := range layout.Drives() {
			all = append(all, request(w, suite.Thin, fmt.Sprint("thin-", i), nil))
		}
		if got := drives(w, all...); len(got) != 1 {
			w.T.Errorf("volumes by drive: %v", got)
		}
		w.Remove(append(all, w.Bound(request(w, suite.Partition, "plain", nil)))...)
	})
	w.Part("a class selects nodes and drives, and a claim fixes its layout", func(w *world.World) {
		node, last := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: world.Storage}}, layout.Drives()[2]
		v := request(w, suite.Partition, "fast", map[string]string{"node-selector": "example.com/tier=fast", "drive-selector": "tier=fast"})
		refused(w, v, eligibility.NodeNotSelected)
		patch(w, node, `{"metadata":{"labels":{"example.com/tier":"fast"}},"spec":{"unschedulable":true}}`)
		patch(w, claimOf(last), `{"metadata":{"labels":{"tier":"fast"}},"spec":{"layout":"lvm"}}`)
		refused(w, v, "2 "+eligibility.DriveNotSelected+", 1 "+eligibility.OtherLayout)
		patch(w, claimOf(last), `{"spec":{"layout":"partition"}}`)
		reported := &v1alpha1.RDMAStorageNode{}
		w.Must(w.Client().Get(w.T.Context(), client.ObjectKeyFromObject(node), reported))
		if got := drives(w, v); got[last] != 1 || !reported.Spec.Unschedulable {
			w.T.Errorf("volumes by drive: %v; the node is reported as cordoned: %t", got, reported.Spec.Unschedulable)
		}
		patch(w, node, `{"metadata":{"labels":{"example.com/tier":null}},"spec":{"unschedulable":false}}`)
		w.Remove(v)
	})
	w.Finish()
}

// The suite lvm fills a pool to its last block.
func TestThinSnapshotsCostWhatTheyHold(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(suite.Thin)
	v := w.Create(suite.Thin, "most", "tcp", "", "3Gi") // of a drive of 4 GiB
	write := func(from, mib int) {
		w.On(world.Storage, fmt.Sprintf("dd if=/dev/zero of=%s bs=1M seek=%d count=%d oflag=direct conv=fsync status=none", v.Device(), from, mib))
	}
	costs := func(mib int64) {
		t.Helper()
		w.Must(w.Eventually(ctx, fmt.Sprintf("the snapshots cost %d MiB", mib), func(ctx context.Context) (string, error) {
			p := &v1alpha1.NVMePartition{}
			if err := w.Client().Get(ctx, client.ObjectKeyFromObject(v.Partition), p); err != nil || p.Status.SnapshotCapacity == mib<<20 {
				return "", err
			}
			return fmt.Sprintf("they cost %d bytes", p.Status.SnapshotCapacity), nil
		}))
	}
	write(0, 8)
	w.Snapshot("monday", v)
	w.Snapshot("tuesday", v)
	costs(8)
	write(6, 5)
	w.Snapshot("wednesday", v)
	costs(13)
	w.Must(w.DeleteSnapshot(ctx, "monday"))
	w.Must(w.DeleteSnapshot(ctx, "tuesday"))
	costs(11)
	w.Must(w.DeleteSnapshot(ctx, "wednesday"))
	costs(0)
	w.Finish(v)
}
