package local

import (
	"strconv"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// flushesByNode has the volume's pod flush a few writes, and counts the flushes that its node sends to each replica.
func flushesByNode(w *world.World, v *world.Volume) map[string]int {
	count := func(r v1alpha1.Replica) int {
		n, err := strconv.Atoi(w.On(v.Node, `name=$(grep -ls `+string(r.UID)+"-"+r.AttachmentID+`- /sys/block/dm-*/dm/name | grep .)
namespace=$(ls ${name%/dm/name}/slaves); awk '{print $16}' /sys/block/${namespace%n*}c*n1/stat`))
		w.Must(err)
		return n
	}
	flushes := map[string]int{}
	for _, r := range v.Mirror.Status.Replicas {
		flushes[r.Node] = -count(r)
	}
	w.In(v.Name, "for i in 1 2 3 4; do dd if=/dev/zero of="+flow.DataDir+"/flushed bs=4k count=1 conv=fsync 2>&1; done")
	for _, r := range v.Mirror.Status.Replicas {
		flushes[r.Node] += count(r)
	}
	return flushes
}

func TestReplicatedFlushesGoOnlyToDrivesWithACache(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, namespace), t.Context()
	b := w.Backends(suite.Partition.Is)[0]
	w.Provide(b)
	undo := []func(){w.HideWriteCache(second), w.HideWriteCache(third)}
	w.Must(w.Cordon(ctx, w.DriveOf(storage), true))
	v := w.Bound(w.Request(flow.Claim{Name: "flushes", Size: "32Mi"}, class(b, map[string]string{"replicas": "2", "node-selector": ""})))
	w.Must(w.Cordon(ctx, w.DriveOf(storage), false))
	w.Start(world.NodeA, v)
	w.Await(v, "has all its replicas", flow.Replicated)
	w.Until("both connections skip flushes", world.NodeA, "cat /sys/block/nvme*c*n*/queue/write_cache | grep -c through || true", "2")
	if flushes := flushesByNode(w, v); flushes[second]+flushes[third] != 0 {
		t.Errorf("drives without a cache got flushes: %v", flushes)
	}

	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--from", second, "--to", storage, "--apply")
	w.Await(v, "has migrated", besideThePod)
	if flushes := flushesByNode(w, v); flushes[storage] < 4 || flushes[third] != 0 {
		t.Errorf("only the drive of %s has a cache, and the flushes were %v", storage, flushes)
	}

	w.Part("new firmware gives a drive a cache", func(w *world.World) {
		w.KeepWriting(v) // an idle mirror is looked at only every few minutes
		for _, restore := range undo {
			restore()
		}
		w.Until("no connection skips flushes", world.NodeA, "cat /sys/block/nvme*c*n*/queue/write_cache | grep -c through || true", "0")
		if flushes := flushesByNode(w, v); flushes[third] < 4 {
			w.T.Errorf("the drive of %s has a cache now, and the flushes were %v", third, flushes)
		}
	})
	w.Finish(v)
}
