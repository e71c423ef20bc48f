package replication

import (
	"fmt"
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// losePower cuts the power of the pods' node and of some storage nodes. The storage nodes return first, and the pods do not.
func losePower(w *world.World, storage []string, volumes ...*world.Volume) {
	w.T.Helper()
	holder := volumes[0].Node
	for _, node := range append([]string{holder}, storage...) {
		w.Must(w.Lab.PowerOff(w.T.Context(), node))
	}
	for _, node := range storage {
		w.PowerOn(node)
	}
	for _, v := range volumes {
		w.Await(v, "has all its replicas", flow.Replicated)
		w.Kubectl("delete", "pod", "-n", w.Namespace, v.Name, "--force", "--grace-period=0")
	}
	w.PowerOn(holder)
}

func isDetachedAndWhole(m *v1alpha1.VolumeMirror) bool {
	return m.Status.Holder == nil && flow.Replicated(m)
}

// askToCompare does what kubectl distort verify does, without waiting for the answer.
func askToCompare(w *world.World, v *world.Volume) {
	w.T.Helper()
	w.Kubectl("patch", "volumemirror", v.Volume, "--type=merge", "--patch", `{"spec":{"verify":"e2e"}}`)
}

func TestComparisonsAndAPowerLoss(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-verify-crash")
	w.Provide(suite.Partition)
	w.Part("a comparison covers all three replicas, also if their rebuilds must queue", func(w *world.World) {
		w.Configure("manager.extraArgs={--max-rebuilds-per-node=1}")
		var volumes []*world.Volume
		for _, name := range []string{"a", "b", "c"} {
			three := class(suite.Partition, map[string]string{"replicas": "3", "node-selector": ""})
			volumes = append(volumes, raw(w, flow.Claim{Name: "three-" + name, Size: "16Mi"}, three))
		}
		w.Start(world.NodeA, volumes...)
		losePower(w, nil, volumes...)
		for _, v := range volumes {
			w.Await(v, "is detached", isDetachedAndWhole)
		}
		w.MustHeal(volumes...)
		w.Remove(volumes...)
	})
	w.Part("a difference that an unfinished comparison has found can be repaired", func(w *world.World) {
		w.Configure("csiNode.rebuildRate=1Mi")
		v := raw(w, flow.Claim{Name: "damaged", Size: "80Mi"}, class(suite.Partition, nil))
		w.Start(world.NodeA, v)
		sum := w.In(v.Name, fillDisk+"; "+sumDisk)
		// A comparison waits before it counts a block that the present pod has written.
		w.Stop(v)
		w.Start(world.NodeA, v)
		w.Await(v, "has all its replicas", flow.Replicated)
		bad, good := v.Mirror.Status.Replicas[0], v.Mirror.Status.Replicas[1]
		w.On(world.NodeA, fmt.Sprintf(`leg=/dev/$(grep -ls %s-%s- /sys/block/dm-*/dm/name | cut -d/ -f4)
dd if=/dev/urandom of=$leg bs=4k seek=77 count=1 oflag=direct conv=notrunc,fsync 2>/dev/null`, bad.UID, bad.AttachmentID))

		askToCompare(w, v)
		w.Await(v, "has noted the difference", func(m *v1alpha1.VolumeMirror) bool {
			return m.Status.VerificationProgress != nil && m.Status.VerificationProgress.Found.DifferentBytes > 0
		})
		losePower(w, []string{good.Node}, v)
		w.Configure("csiNode.rebuildRate=0")
		w.Await(v, "has the answer", func(m *v1alpha1.VolumeMirror) bool { return !m.AwaitsVerification() && isDetachedAndWhole(m) })
		if result := v.Mirror.Status.Verification; result.DifferentBytes == 0 {
			w.T.Fatalf("the difference is forgotten: %+v", result)
		}

		w.Distort("repair", "-n", w.Namespace, v.Claim, "--apply", good.Name)
		w.MustHeal(v)
		w.Start(world.NodeB, v)
		if got := w.In(v.Name, sumDisk); got != sum {
			w.T.Errorf("after a repair from the replica that was right, the pod reads %s, want %s", got, sum)
		}
		w.Remove(v)
	})
	w.Finish()
}

// failReadsInPool makes the block of a thin replica unreadable that begins with a text. The text must be in the first
// 64 MiB of the pool's data, as in a new pool.
func failReadsInPool(w *world.World, v *world.Volume, node, text string) (repair func()) {
	w.T.Helper()
	// The table of a thin volume names its pool, and that of the pool names the device with the data.
	name := w.On(node, fmt.Sprintf(`set -- $(dmsetup table %s); set -- $(dmsetup table $(cat /sys/dev/block/$4/dm/name)); cat /sys/dev/block/$5/dm/name`,
		mappingOf(w, v, node)))
	table := w.On(node, "dmsetup table "+name)
	w.On(node, fmt.Sprintf(`modprobe dm-flakey; data=/dev/$(dmsetup info -c --noheadings -o blkdevname %[1]s)
at=$(dd if=$data bs=1M count=64 iflag=direct 2>/dev/null | grep -abo %[2]s | awk -F: 'NR == 1 {print $1 / 512}'); [ -n "$at" ]
dmsetup table %[1]s | awk -v at=$at 'at < $1 || at >= $1 + $2 {print; next}
{n = at - $1; if (n) print $1, n, $3, $4, $5; print at, 8, "flakey", $4, $5 + n, "0 1 1 error_reads"; print at + 8, $2 - n - 8, $3, $4, $5 + n + 8}'`,
		name, text)+reload(name))
	return func() { w.On(node, "echo '"+table+"'"+reload(name)) }
}

func TestAComparisonAfterAPowerLossFindsABadBlock(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-verify-bad-block")
	w.Provide(suite.Thin)
	v := raw(w, flow.Claim{Name: "disk", Size: "16Mi"}, class(suite.Thin, nil))
	w.Start(world.NodeA, v)
	w.Await(v, "has all its replicas", flow.Replicated)
	bad, good, marker := v.Mirror.Status.Replicas[0], v.Mirror.Status.Replicas[1], "marker-"+string(v.Mirror.UID)
	sum := w.In(v.Name, fmt.Sprintf("%s; echo %s | dd of=%s bs=4k seek=300 oflag=direct conv=sync,fsync 2>/dev/null; %s",
		fillDisk, marker, flow.DevicePath, sumDisk))
	losePower(w, []string{good.Node}, v)
	w.Await(v, "is detached", isDetachedAndWhole)
	repair := failReadsInPool(w, v, bad.Node, marker)

	askToCompare(w, v)
	waitsForAdministrator := func(r v1alpha1.Replica) bool { return r.Unreadable != nil }
	w.Await(v, "has the answer, or cannot go on", func(m *v1alpha1.VolumeMirror) bool {
		return m.Spec.Verify != "" && !m.AwaitsVerification() || slices.ContainsFunc(m.Status.Replicas, waitsForAdministrator)
	})
	repair()
	if v.Mirror.AwaitsVerification() {
		t.Fatalf("the comparison has given up the only replica that can read a block, and does not end: %s", flow.Replicas(v.Mirror))
	}
	if result := v.Mirror.Status.Verification; result.DifferentBytes == 0 || result.Outlier != bad.Name {
		t.Errorf("the comparison does not name replica %s: %+v", bad.Name, result)
	}
	w.MustHeal(v)
	w.Start(world.NodeB, v)
	if got := w.In(v.Name, sumDisk); got != sum {
		t.Errorf("the next pod reads %s, want %s", got, sum)
	}
	w.Finish(v)
}
