package lvm

import (
	"fmt"
	"strings"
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

var (
	nodeA, nodeB           = layout.Consumers()[0], layout.Consumers()[1]
	linearDrive, thinDrive = layout.Drives()[0], layout.Drives()[1]

	thin = suite.Thin.Class("tcp", "ext4")
)

func TestVolumes(t *testing.T) {
	w, ctx := world.Open(t, "e2e-lvm"), t.Context()

	t.Log("each volume manager takes a drive of its own")
	w.Claim(linearDrive)
	first := w.Create(suite.LVM, "first", "tcp", "ext4", "100Mi")
	source := w.Request(flow.Claim{Name: "source", Size: "100Mi"}, thin)
	waitRefused(w, source, eligibility.OtherVolumeManager)
	w.Claim(thinDrive)
	w.Start(nodeB, w.Bound(source))
	sum := w.Write(source)
	w.Snapshot("before", source)
	w.Write(source)

	t.Log("the snapshot outlives its source, and is restored into a larger volume")
	w.Must(w.DeletePod(ctx, source.Name))
	w.Must(w.Client().Delete(ctx, claimOf(w, source)))
	w.Until("the source is deleted", storage, "ls "+source.Device()+" 2>/dev/null || true", "")
	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "160Mi", From: flow.FromSnapshot("before")}, thin))
	w.Start(nodeA, restored)
	w.MustHave(restored, sum)
	w.Must(w.DeleteSnapshotAsIfJustReady(ctx, "before"))
	w.Must(w.DeleteClass(ctx, w.Namespace+"-"+source.Claim))

	huge, late := fillThePool(w, restored, sum)
	w.Finish(first, restored, huge, late)
	for _, drive := range []string{linearDrive, thinDrive} {
		if left := w.On(storage, "wipefs "+world.DrivePath(drive)); left != "" {
			t.Errorf("drive %s is not blank:\n%s", drive, left)
		}
	}
}

// fillThePool overcommits the thin drive, fills it, and frees it again by a discard.
func fillThePool(w *world.World, bystander *world.Volume, sum string) (huge, late *world.Volume) {
	t, ctx := w.T, w.T.Context()
	t.Log("an overcommitted pool runs full")
	w.Must(w.Overcommit(ctx, thinDrive, 300.5))
	huge = w.Bound(w.Request(flow.Claim{Name: "huge", Size: "1Ti", Block: true}, suite.Thin.Class("tcp", "")))
	w.Start(nodeB, huge)
	write := func(mib int) string {
		return w.In(huge.Name, fmt.Sprintf("dd if=/dev/urandom of=%s bs=64k seek=%d count=1 oflag=direct conv=fsync 2>&1 || true", flow.DevicePath, mib*16))
	}
	read := func() string {
		return w.In(huge.Name, "dd if="+flow.DevicePath+" bs=64k count=1 iflag=direct 2>/dev/null | sha256sum")
	}
	write(0)
	acknowledged := read()
	// From the storage node, which is faster than the fabric.
	w.On(storage, "! dd if=/dev/zero of="+huge.Device()+" bs=16M seek=1 count=300 oflag=direct 2>/dev/null")
	device, err := w.DeviceName(ctx, thinDrive)
	w.Must(err)
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionThinPoolHealthy, v1alpha1.ReasonThinPoolFull)
	w.Must(err)
	if out := write(1 << 19); !strings.Contains(out, "No space left on device") {
		t.Errorf("a write that needs a new block: %s", out)
	}
	w.Must(w.DropCaches(ctx, nodeA))
	if got, err := w.Checksum(ctx, bystander.Name, world.File); err != nil || got != sum || read() != acknowledged {
		t.Errorf("acknowledged data has changed in a full pool: %v", err)
	}
	late = w.Request(flow.Claim{Name: "late", Size: "64Mi"}, thin)
	waitRefused(w, late, eligibility.ThinPoolFull)

	t.Log("a discard over the fabric gives the space back")
	w.In(huge.Name, fmt.Sprintf("blkdiscard -o %d -l %d %s", 16<<20, 5<<30, flow.DevicePath))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionThinPoolHealthy, v1alpha1.ReasonThinPoolHasSpace)
	w.Must(err)
	if out := write(1 << 19); !strings.Contains(out, "1+0 records out") || strings.Contains(out, "dd:") || read() != acknowledged {
		t.Errorf("after the discard: %s", out)
	}
	return huge, w.Bound(late)
}

func claimOf(w *world.World, v *world.Volume) client.Object {
	return &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: v.Claim}}
}

// waitRefused waits until the claim says that it is not placed for this reason.
func waitRefused(w *world.World, v *world.Volume, reason eligibility.Reason) {
	w.T.Helper()
	_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, "ProvisioningFailed", string(reason))
	w.Must(err)
}
