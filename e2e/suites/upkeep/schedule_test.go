package upkeep

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// onLeg runs a script on the pod's node, in which $leg is the device of one replica.
func onLeg(w *world.World, v *world.Volume, r v1alpha1.Replica, script string) {
	w.T.Helper()
	w.On(v.Node, fmt.Sprintf("leg=/dev/$(grep -ls %s-%s- /sys/block/dm-*/dm/name | cut -d/ -f4); %s", r.UID, r.AttachmentID, script))
}

// awaitVerified waits for a comparison that the schedule has begun after now, and checks its reason.
func awaitVerified(w *world.World, v *world.Volume, reason string) *v1alpha1.Verification {
	w.T.Helper()
	now := "scheduled-" + time.Now().UTC().Format(time.RFC3339)
	w.Await(v, "is verified", func(m *v1alpha1.VolumeMirror) bool {
		return m.Status.Verification != nil && strings.HasPrefix(m.Status.Verification.Request, "scheduled-") && m.Status.Verification.Request > now
	})
	result := v.Mirror.Status.Verification
	if w.T.Logf("%s: %+v", v.Claim, result); result.Error != "" || result.DifferentBytes > 0 != (reason == v1alpha1.ReasonReplicasDiffer) {
		w.T.Fatalf("want %s", reason)
	}
	w.Await(v, "has the reason "+reason, func(m *v1alpha1.VolumeMirror) bool {
		c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionVerified)
		return c != nil && c.Reason == reason
	})
	return result
}

func TestTheScheduleTrimsThinVolumes(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-trim")
	w.Provide(suite.Thin)
	plain := w.Bound(w.Request(flow.Claim{Name: "plain", Size: "2Gi"}, classOn(suite.Thin, "xfs", []string{"storage-3"}, nil)))
	mirrored := w.Bound(w.Request(flow.Claim{Name: "mirrored", Size: "96Mi"}, w.Encrypted(classOn(suite.Thin, "ext4", twoNodes, nil))))
	w.Start(world.NodeA, plain, mirrored)
	sums := map[*world.Volume]string{}
	for _, v := range []*world.Volume{plain, mirrored} {
		sums[v] = w.Write(v)
		w.In(v.Name, "cd "+flow.DataDir+"; dd if=/dev/zero of=deleted bs=1M count=24 conv=fsync 2>/dev/null; rm deleted; sync")
	}
	const mapped = `$(dmsetup status --target thin | awk '{sum += $5} END {print int(sum / 2048)}')`
	before := map[string]string{}
	for _, node := range append([]string{"storage-3"}, twoNodes...) {
		before[node] = w.On(node, "echo "+mapped)
	}
	w.Configure("upkeep.trim=@every 20s")
	for node, mib := range before {
		w.Until("the pool has the space back", node, fmt.Sprintf("echo $((%s - %s >= 22))", mib, mapped), "1")
	}
	for v, sum := range sums {
		w.MustHave(v, sum)
	}
	for _, kind := range []string{"volumemirror/" + mirrored.Volume, "nvmepartition/" + plain.Volume} {
		w.Kubectl("wait", "-n", v1alpha1.DefaultNamespace, kind, "--timeout=6m", `--for=jsonpath={.metadata.annotations.storage\.distort\.io/trimmed}`)
	}
	w.UntilKubectl("", "get", "nvmevolumeattachments", "-A", "-o", "jsonpath={..trim.error}")
	w.MustHeal(mirrored)
	w.Finish(plain, mirrored)
}

func TestTheScheduleFindsOnlyRealDifferences(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-verify")
	w.Provide(suite.Thin)
	w.Configure("metrics.enabled=true", "upkeep.verify=@every 15s")
	files := w.Bound(w.Request(flow.Claim{Name: "files", Size: "48Mi"}, classOn(suite.Thin, "ext4", twoNodes, nil)))
	raw := w.Bound(w.Request(flow.Claim{Name: "raw", Size: "16Mi", Block: true}, classOn(suite.Thin, "", append([]string{"storage-3"}, twoNodes...), nil)))
	w.Start(world.NodeA, files, raw)
	w.In(raw.Name, "dd if=/dev/urandom of="+flow.DevicePath+" bs=1M count=8 oflag=direct conv=fsync 2>/dev/null")
	const sumRaw = "dd if=" + flow.DevicePath + " bs=1M count=4 iflag=direct 2>/dev/null | md5sum"
	sum, rawSum := w.Write(files), w.In(raw.Name, sumRaw)

	// Pages change while they are written, and their file is deleted before they are written again.
	w.In(files.Name, `cd `+flow.DataDir+`; for round in 1 2 3; do
fio --name=torn --size=1m --ioengine=mmap --rw=randwrite --bs=4k --refill_buffers --time_based --runtime=1h --thread >/dev/null & pid=$!
for i in 1 2 3 4 5 6 7 8; do sleep 0.3; sync; done; kill -9 $pid; wait $pid || true; rm torn*; done; sync`)
	awaitVerified(w, files, v1alpha1.ReasonReplicasEqual)

	// The replica that serves the reads loses a block of a file, and one of three that of a raw volume.
	w.Await(files, "is whole", flow.Replicated)
	w.Await(raw, "is whole", flow.Replicated)
	w.In(files.Name, "yes a-marker | head -c 65536 >"+flow.DataDir+"/marked; sync")
	w.On(world.NodeA, "fstrim $(awk '/"+files.Volume+"/ {print $2; exit}' /proc/mounts)")
	good, bad, outlier := files.Mirror.Status.Replicas[1], files.Mirror.Status.Replicas[0], raw.Mirror.Status.Replicas[0]
	onLeg(w, files, bad, `at=$(dd if=$leg bs=1M iflag=direct 2>/dev/null | grep -abo a-marker | awk -F: 'NR == 1000 {print $1}')
dd if=/dev/zero of=$leg bs=4k seek=$((at / 4096)) count=1 oflag=direct 2>/dev/null`)
	onLeg(w, raw, outlier, "dd if=/dev/zero of=$leg bs=4k seek=300 count=2 oflag=direct 2>/dev/null")
	if got := awaitVerified(w, files, v1alpha1.ReasonReplicasDiffer); got.DifferentBytes != 4096 || !slices.Equal(got.Files, []string{"marked"}) {
		t.Error("want one block of the file marked")
	}
	if got := awaitVerified(w, raw, v1alpha1.ReasonReplicasDiffer); got.Outlier != outlier.Name || !slices.Equal(got.Ranges, []v1alpha1.ByteRange{{Offset: 300 * 4096, Length: 8192}}) {
		t.Errorf("want two blocks of %s", outlier.Name)
	}
	awaitEvent(w, files, v1alpha1.ReasonReplicasDiffer, "files: marked")
	wantMetrics(w, fmt.Sprintf(`distort_manager_volume_different_bytes{claim="%s/files",volume=%q} 4096`, w.Namespace, files.Volume))

	w.KeepWriting(files)
	for v, from := range map[*world.Volume]string{files: good.Name, raw: raw.Mirror.Status.Replicas[1].Name} {
		t.Log("\n" + w.Distort("repair", "-n", w.Namespace, v.Claim) + w.Distort("repair", "-n", w.Namespace, v.Claim, "--apply", from))
	}
	awaitVerified(w, files, v1alpha1.ReasonReplicasEqual)
	awaitVerified(w, raw, v1alpha1.ReasonReplicasEqual)
	w.MustWriteOn(files)
	w.MustHave(files, sum)
	if w.In(raw.Name, sumRaw) != rawSum || w.In(files.Name, "dd if="+flow.DataDir+"/marked bs=64k iflag=direct 2>/dev/null | tr -d '\\0' | wc -c") != "65536" {
		t.Error("the repair has not restored the data")
	}

	// Only one drive honours a discard. That is known after the pod has gone, too.
	w.In(raw.Name, "fio --name=discard --filename="+flow.DevicePath+" --rw=trim --bs=1m --offset=7m --size=1m >/dev/null")
	onLeg(w, raw, raw.Mirror.Status.Replicas[0], "blkdiscard -f -o 5MiB -l 1MiB $leg 2>/dev/null")
	for range 2 {
		if got := awaitVerified(w, raw, v1alpha1.ReasonReplicasEqual); got.DiscardedBytes != 1<<20 {
			t.Error("want one MiB that was discarded")
		}
		w.Stop(raw)
	}
	w.Finish(files, raw)
}
