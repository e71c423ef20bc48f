package stack

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

func TestEachKindOfRequestIsInTheMetrics(t *testing.T) {
	// Each column of the kernel's Documentation/block/stat.rst has a thousand times its number, which begins at 1.
	const stat = "1000 2000 3000 4000 5000 6000 7000 8000 9000 10000 11000 12000 13000 14000 15000 16000 17000\n"
	sys, number := t.TempDir(), blockdev.Number{Major: 253, Minor: 1}
	dir := filepath.Join(sys, "dev", "block", number.String())
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "stat"), []byte(stat), 0o600); err != nil {
		t.Fatal(err)
	}
	h := &Host{}
	h.Mapper = &devmapper.Linux{Sys: sys}
	counted, err := h.count(devmapper.Device{Number: number})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]float64{
		"operations_total read": 1000, "latency_seconds_total read": 4, "bytes_total read": 3000 * 512,
		"operations_total write": 5000, "latency_seconds_total write": 8, "bytes_total write": 7000 * 512,
		"operations_total discard": 12000, "latency_seconds_total discard": 15,
	}
	for prefix, replica := range map[string]string{"distort_csi_volume_": "", "distort_csi_replica_": "r"} {
		counted.Volume, counted.Replica = "v", replica
		if diff := cmp.Diff(want, countersOf(t, counted, prefix)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", prefix, diff)
		}
	}
}

// countersOf returns the counters that have the label operation. A key is the name without the prefix, and that label.
func countersOf(t *testing.T, counted metrics.IO, prefix string) map[string]float64 {
	t.Helper()
	collector := &metrics.VolumeCollector{}
	collector.SetSource(func() []metrics.IO { return []metrics.IO{counted} })
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(collector)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	counters := map[string]float64{}
	for _, family := range families {
		name := strings.TrimPrefix(family.GetName(), prefix)
		for _, m := range family.GetMetric() {
			for _, label := range m.GetLabel() {
				if label.GetName() == "operation" {
					counters[name+" "+label.GetValue()] = m.GetCounter().GetValue()
				}
			}
		}
	}
	return counters
}
