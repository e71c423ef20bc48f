package upkeep

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// classOn is that of a volume over TCP with a replica on each of these nodes.
func classOn(b suite.Backend, filesystem string, nodes []string, more map[string]string) map[string]string {
	class := b.Class("tcp", filesystem)
	class["node-selector"], class["replicas"] = "kubernetes.io/hostname in ("+strings.Join(nodes, ",")+")", fmt.Sprint(len(nodes))
	maps.Copy(class, more)
	return class
}

var oneNode, twoNodes = []string{world.Storage}, []string{world.Storage, "storage-2"}

// awaitEvent waits for one on the claim.
func awaitEvent(w *world.World, v *world.Volume, reason, text string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), v.Claim+" has the event "+reason, func(context.Context) (string, error) {
		got := w.Kubectl("get", "events", "-n", w.Namespace, "--field-selector", "reason="+reason+",involvedObject.name="+v.Claim, "-o", "jsonpath={..message}")
		if strings.Contains(got, text) {
			return "", nil
		}
		return fmt.Sprintf("it has %q", got), nil
	}))
}

// awaitLimits waits until the kernel has so many devices with these limits.
func awaitLimits(w *world.World, limits string, devices int) {
	w.T.Helper()
	w.Until("the node has "+limits, world.NodeA, world.PrintLimits+" | grep -c '"+limits+"' || true", fmt.Sprint(devices))
}

// wantRate runs a load of fio in a pod. A slow machine may stay below a limit, so only a rate above it fails, and the caller judges the rest.
func wantRate(w *world.World, v *world.Volume, load string, limit float64) float64 {
	w.T.Helper()
	var report struct {
		Jobs []struct{ Read, Write struct{ IOPS float64 } }
	}
	w.Must(json.Unmarshal([]byte(w.In(v.Name, fio(v, load+" --ioengine=libaio --iodepth=4 --time_based --ramp_time=1 --runtime=5"))), &report))
	got := report.Jobs[0].Read.IOPS + report.Jobs[0].Write.IOPS
	if w.T.Logf("%s: %s: %.1f requests per second, limit %.0f", v.Claim, load, got, limit); got == 0 || limit > 0 && got > 1.2*limit {
		w.T.Errorf("%s exceeds its limit, or stands still", v.Claim)
	}
	return got
}

func TestLimitsHoldPodsAndNotRebuilds(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-limits")
	w.Provide(suite.Thin)
	w.EnableSnapshots()
	limits := map[string]string{"r-ios-per-sec": "20", "w-mbytes-per-sec": "1"}
	const limited, reads, writes = "rbps=max wbps=1048576 riops=20 wiops=max", "--rw=randread --bs=4k", "--rw=randwrite --bs=64k"
	single := classOn(suite.Thin, "xfs", twoNodes, limits)
	delete(single, "replicas")
	plain := w.Bound(w.Request(flow.Claim{Name: "plain", Size: "320Mi"}, single))
	mirrored := w.Bound(w.Request(flow.Claim{Name: "mirrored", Size: "32Mi", Block: true}, w.Encrypted(classOn(suite.Thin, "", twoNodes, limits))))
	both := []*world.Volume{plain, mirrored}
	w.Start(world.NodeA, both...)
	if w.On(world.NodeA, "cat /sys/fs/cgroup/cgroup.subtree_control") == "" {
		for _, v := range both {
			w.In(v.Name, fio(v, "--rw=write --bs=1m --end_fsync=1")+" >/dev/null")
			awaitEvent(w, v, "IOLimitsNotEnforced", "Node "+world.NodeA+" does not limit the I/O of the volume: no cgroup")
		}
		w.On(world.NodeA, world.EnterCgroup)
		defer w.On(world.NodeA, world.LeaveCgroup)
	}
	awaitLimits(w, limited, 2)
	w.UntilKubectl("", "get", "nvmevolumeattachments", "-A", "-o", "jsonpath={..ioLimitsError}")
	for _, v := range both {
		wantRate(w, v, reads, 20)
		wantRate(w, v, writes, 16)
	}

	// The kernel would take 36 s for this at the limit, and a snapshot waits 30.
	w.In(plain.Name, "dd if=/dev/zero of="+flow.DataDir+"/cached bs=1M count=36 2>/dev/null")
	w.Snapshot("flushed", plain)
	if got := w.Kubectl("get", "snapshots.storage.distort.io", "-o", `jsonpath={..storage\.distort\.io/consistency}`); got != v1alpha1.ConsistencyFlushed {
		t.Errorf("the snapshot is %s", got)
	}
	w.Kubectl("delete", "volumesnapshot", "-n", w.Namespace, "flushed")
	awaitLimits(w, limited, 2)

	// xfs sends this as one request, which no counter of the device has while it waits.
	w.In(plain.Name, "dd if=/dev/zero of="+flow.DataDir+"/large bs=4M count=10 conv=fsync >/tmp/dd 2>&1 &")
	awaitTop(w, plain, "waits for its limit", func(l load) bool { return l.Limited && l.Write.OperationsPerSecond == 0 })

	before := counted(w, mirrored)
	w.ReplaceReplica(mirrored, mirrored.Mirror.Status.Replicas[1])
	if after := counted(w, mirrored); after["distort_csi_volume_bytes_total read"]-before["distort_csi_volume_bytes_total read"] > 1<<20 {
		t.Errorf("the rebuild has read through the limited device: %v, then %v", before, after)
	}
	wantRate(w, mirrored, reads, 20)

	w.ChangeLimits("e2e-other", map[string]string{"r-ios-per-sec": "0", "w-mbytes-per-sec": "0", "w-ios-per-sec": "10", "r-mbytes-per-sec": "2"}, both...)
	awaitLimits(w, "rbps=2097152 wbps=max riops=max wiops=10", 2)
	w.Stop(mirrored)
	w.Start(world.NodeA, mirrored)
	from := plain.Partition.Spec.NodeName
	w.Distort("migrate", "-n", w.Namespace, plain.Claim, "--from", from, "--apply")
	w.Await(plain, "has migrated", func(m *v1alpha1.VolumeMirror) bool {
		return len(m.Status.Replicas) == 1 && m.Status.Replicas[0].Node != from
	})
	for _, v := range both {
		wantRate(w, v, writes, 10)
		wantRate(w, v, "--rw=randread --bs=64k", 32)
	}

	w.On(world.NodeA, "pkill -9 -x distort-csi")
	w.ChangeLimits("e2e-none", map[string]string{"w-ios-per-sec": "0", "r-mbytes-per-sec": "0"}, both...)
	w.Until("no cgroup has a limit", world.NodeA, "cat /sys/fs/cgroup/*/io.max | grep -c = || true", "0")
	for _, v := range both {
		if wantRate(w, v, reads, 0) < 2*20 {
			t.Errorf("%s is as slow without a limit", v.Claim)
		}
	}
	w.Finish(both...)
}
