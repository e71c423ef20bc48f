// Package upkeep shows what an operator sees of volumes and pools that are in use, on three storage nodes.
package upkeep

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// counted returns a volume's metrics on the node of its pod. A key is the name, followed by the other labels' values.
func counted(w *world.World, v *world.Volume) map[string]float64 {
	w.T.Helper()
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(w.On(v.Node, "busybox wget -qO- http://127.0.0.1:9812/metrics/volumes") + "\n"))
	w.Must(err)
	values := map[string]float64{}
	for name, family := range families {
		for _, m := range family.GetMetric() {
			key := name
			for _, label := range m.GetLabel() { // they are sorted, so the volume is the last
				key += " " + label.GetValue()
			}
			if key, own := strings.CutSuffix(key, " "+v.Volume); own {
				values[key] = m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return values
}

// fioTotals are those of one direction.
type fioTotals struct {
	Operations float64 `json:"total_ios"`
	Bytes      float64 `json:"io_bytes"`
}

func fio(v *world.Volume, more string) string {
	file := flow.DataDir + "/fio"
	if v.Block {
		file = flow.DevicePath
	}
	return "fio --name=load --filename=" + file + " --size=8m --direct=1 --thread --output-format=json " + more
}

// agreesWithFio compares the counters of a volume and of its replicas with those of a mixed load.
func agreesWithFio(w *world.World, v *world.Volume) {
	w.In(v.Name, fio(v, "--rw=write --bs=1m --end_fsync=1")+" >/dev/null; sync")
	before := counted(w, v)
	var report struct {
		Jobs []struct{ Read, Write fioTotals }
	}
	w.Must(json.Unmarshal([]byte(w.In(v.Name, fio(v, "--rw=randrw --rwmixread=50 --bs=4k --loops=3"))), &report))
	after, job := counted(w, v), report.Jobs[0]
	agree := func(want float64, keys ...string) {
		got := 0.0
		for _, key := range keys {
			got += after[key] - before[key]
		}
		if w.T.Logf("%s: %s: %.0f, and fio has %.0f", v.Claim, keys[0], got, want); want == 0 || math.Abs(got-want) > 0.02*want {
			w.T.Errorf("%s: %q have grown by %.0f, and fio has counted %.0f", v.Claim, keys, got, want)
		}
	}
	for operation, want := range map[string]fioTotals{"read": job.Read, "write": job.Write} {
		agree(want.Operations, "distort_csi_volume_operations_total "+operation)
		agree(want.Bytes, "distort_csi_volume_bytes_total "+operation)
		if key := "distort_csi_volume_latency_seconds_total " + operation; after[key] <= before[key] {
			w.T.Errorf("%s: %s went from %g to %g", v.Claim, key, before[key], after[key])
		}
	}
	if v.Mirror != nil {
		var reads []string
		for _, r := range v.Mirror.Status.Replicas {
			agree(job.Write.Operations, "distort_csi_replica_operations_total write "+r.Name)
			agree(job.Write.Bytes, "distort_csi_replica_bytes_total write "+r.Name)
			reads = append(reads, "distort_csi_replica_operations_total read "+r.Name)
		}
		agree(job.Read.Operations, reads...)
	}
}

// load is an entry of kubectl distort top.
type load struct {
	Claim, Node, State string
	Write              struct{ OperationsPerSecond float64 }
	DiscardsPerSecond  float64
	Waiting, Limited   bool
	Replicas           []load
}

// awaitTop waits until the entry of a volume is as wanted. Unless it waits for a limit, it must be the first.
func awaitTop(w *world.World, v *world.Volume, what string, is func(load) bool) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), "top shows that "+v.Claim+" "+what, func(context.Context) (string, error) {
		var all []load
		text := w.Distort("top", "-n", w.Namespace, "-o", "json")
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			return "", fmt.Errorf("%w: %s", err, text)
		}
		i := slices.IndexFunc(all, func(l load) bool { return l.Claim == w.Namespace+"/"+v.Claim && l.Node == v.Node })
		if i >= 0 && is(all[i]) && (i == 0 || all[i].Limited) {
			return "", nil
		}
		return fmt.Sprintf("%+v", all), nil
	}))
	w.T.Log("\n" + w.Distort("top"))
}

func TestIOIsCountedByClaim(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-io")
	w.Configure("metrics.enabled=true", "agent.nfs=true")
	w.Provide(suite.Partition)
	w.Provide(suite.Dataset)
	plain := w.Bound(w.Request(flow.Claim{Name: "plain", Size: "32Mi"}, classOn(suite.Partition, "ext4", oneNode, nil)))
	mirrored := w.Bound(w.Request(flow.Claim{Name: "mirrored", Size: "32Mi", Block: true}, classOn(suite.Partition, "", twoNodes, nil)))
	shared := w.Create(suite.Dataset, "shared", "", "nfs", "32Mi")
	w.Start(world.NodeA, plain, mirrored)
	w.Start(world.NodeB, shared)
	for _, v := range []*world.Volume{plain, mirrored, shared} {
		agreesWithFio(w, v)
	}
	wantMetrics(w,
		fmt.Sprintf(`distort_manager_volume_info{claim="%s/plain",volume=%q} 1`, w.Namespace, plain.Volume),
		fmt.Sprintf(`distort_manager_volume_info{claim="%s/mirrored",volume=%q} 1`, w.Namespace, mirrored.Volume),
		fmt.Sprintf(`replica=%q,state="Current",volume=%q} 1`, mirrored.Mirror.Status.Replicas[0].Name, mirrored.Volume))

	w.In(mirrored.Name, fio(mirrored, "--rw=randwrite --bs=4k --time_based --runtime=1h --rate_iops=50")+" >/tmp/fio 2>&1 &")
	writes := func(l load) bool { return l.Write.OperationsPerSecond > 0 }
	awaitTop(w, mirrored, "writes to both replicas", func(l load) bool {
		return writes(l) && len(l.Replicas) == 2 && writes(l.Replicas[0]) && writes(l.Replicas[1])
	})
	heal := w.CutStorage(world.NodeA)
	w.In(plain.Name, "dd if=/dev/zero of="+flow.DataDir+"/waits bs=4k count=1 conv=fsync >/tmp/dd 2>&1 &")
	w.Await(mirrored, "goes on without a replica", func(m *v1alpha1.VolumeMirror) bool { return len(m.Status.In(v1alpha1.ReplicaCurrent)) == 1 })
	awaitTop(w, plain, "waits", func(l load) bool { return l.Waiting })
	heal()
	w.Await(mirrored, "is rebuilt", flow.Replicated)
	awaitTop(w, mirrored, "writes to the rebuilt replica", func(l load) bool {
		return len(l.Replicas) == 2 && writes(l.Replicas[0]) && l.Replicas[0].State == "Current"
	})
	w.Finish(plain, mirrored, shared)
}
