package upkeep

import (
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestRebalanceFillsNewNodes(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-rebalance")
	w.Claim(w.DriveOf(world.Storage))
	// Each takes 1.6 % of a drive. The first one has to stay.
	var all []*world.Volume
	for i := range 3 {
		class := map[string]string{"transport": "tcp", "keep-alive-tmo": "15"}
		if i == 0 {
			class["node-selector"] = "kubernetes.io/hostname=" + world.Storage
		}
		all = append(all, w.Bound(w.Request(flow.Claim{Name: fmt.Sprint("data", i), Size: "64Mi"}, class)))
	}
	used := all[1]
	w.Start(world.NodeA, used)
	sum := w.Write(used)
	w.RunWorkload(used)

	w.Claim(w.DriveOf("storage-2"), w.DriveOf("storage-3"))
	w.UntilDistort(`"getsMirror"`, 2, "rebalance", "--threshold=1", "-o", "json")
	if mirrors := w.Kubectl("get", "volumemirrors", "-o", "name"); mirrors != "" {
		t.Errorf("the preview has created %s", mirrors)
	}
	out := w.Distort("rebalance", "--threshold=1", "--parallel=1", "--apply")
	if t.Log(out); strings.Count(out, ": moved") != 2 || strings.Index(out, ": moved") > strings.LastIndex(out, ": begun") {
		t.Error("want two moves, one after the other")
	}
	nodes := map[string]bool{}
	for _, v := range all[1:] {
		w.Await(v, "has migrated", flow.Settled)
		nodes[v.Mirror.Status.Replicas[0].Node] = true
	}
	if !nodes["storage-2"] || !nodes["storage-3"] {
		t.Errorf("the volumes have moved to %v", nodes)
	}
	if again := w.Distort("rebalance", "--threshold=1"); !strings.Contains(again, "There is nothing to move.") {
		t.Errorf("a second run says: %s", again)
	}
	w.MustWriteOn(used)
	w.MustHave(used, sum)
	w.MustHaveEveryWrite(used)
	w.Finish(all...)
}
