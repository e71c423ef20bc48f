package replication

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestARebuildKeepsItsRateAndGetsTheReadsBack(t *testing.T) {
	const size, rate = 96, 2
	w := world.OpenForReplicas(t, "e2e-rate")
	w.Configure(fmt.Sprintf("csiNode.rebuildRate=%dMi", rate))
	w.Provide(suite.Partition)
	v := raw(w, flow.Claim{Name: "data", Size: fmt.Sprint(size, "Mi")}, class(suite.Partition, nil))
	w.Start(first, v)
	w.In(v.Name, fmt.Sprintf("dd if=/dev/urandom of=%s bs=1M count=16 oflag=direct", flow.DevicePath))
	w.Await(v, "has all its replicas", flow.Replicated)
	w.DeleteReplica(v, on(v.Mirror, first))
	w.Await(v, "has an estimate", func(m *v1alpha1.VolumeMirror) bool { return on(m, first).EstimatedEnd != nil })
	syncing := on(v.Mirror, first)
	if list := w.Distort("volumes"); !strings.Contains(list, "%, ends in ") {
		t.Errorf("the list has no estimate:\n%s", list)
	}
	w.Await(v, "has all its replicas", flow.Replicated)
	local := on(v.Mirror, first)
	t.Logf("it began at %s, was to end at %s, and ended at %s", syncing.Since, syncing.EstimatedEnd, local.Since)
	if took := local.Since.Sub(syncing.Since.Time); took < size/rate*time.Second*4/5 || local.EstimatedEnd != nil {
		t.Errorf("%d MiB at %d MiB/s took %s: %+v", size, rate, took, local)
	}

	w.Until("the mirror of the rebuild is gone", first, `dmsetup ls | grep -c '\.join' || true`, "0")
	before, _ := w.Transferred(first, local)
	w.In(v.Name, "dd of=/dev/null bs=1M count=8 iflag=direct if="+flow.DevicePath)
	if after, _ := w.Transferred(first, local); after-before < 8<<20 {
		t.Errorf("the replica of the pod's node has served %d bytes of 8 MiB", after-before)
	}
	w.Configure("csiNode.rebuildRate=0")
	w.MustHeal(v)
	w.Finish(v)
}
