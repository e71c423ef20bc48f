package metrics

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Metrics of each volume, by the name of its object.
var (
	sessions    = prometheus.NewDesc("distort_agent_volume_sessions", "Hosts that are connected to a volume as of the last check, where the target shows them.", []string{"volume"}, nil)
	operations  = prometheus.NewDesc("distort_agent_lvol_operations_total", "Reads, writes and unmaps of a logical volume since SPDK started.", []string{"volume", "operation"}, nil)
	transferred = prometheus.NewDesc("distort_agent_lvol_bytes_total", "Bytes of those operations of a logical volume.", []string{"volume", "operation"}, nil)
	latency     = prometheus.NewDesc("distort_agent_lvol_latency_seconds_total", "Sum of the latencies of those operations of a logical volume.", []string{"volume", "operation"}, nil)
)

func (s *Source) collectVolumes(ctx context.Context, to chan<- prometheus.Metric) {
	for name, count := range s.Sessions() {
		to <- prometheus.MustNewConstMetric(sessions, prometheus.GaugeValue, float64(count), name)
	}
	if s.Traffic == nil {
		return
	}
	var partitions v1alpha1.NVMePartitionList
	all, err := s.Traffic(ctx)
	if err != nil || s.Cache.List(ctx, &partitions, client.UnsafeDisableDeepCopy) != nil {
		return // a target that is down must not take the other metrics with it; SPDKReady tells of it
	}
	for i := range partitions.Items {
		p := &partitions.Items[i]
		stats, there := all[drive.ID(p)]
		if !there {
			continue
		}
		for operation, t := range map[string]lvol.Traffic{"read": stats.Read, "write": stats.Write, "unmap": stats.Unmap} {
			to <- prometheus.MustNewConstMetric(operations, prometheus.CounterValue, float64(t.Operations), p.Name, operation)
			to <- prometheus.MustNewConstMetric(transferred, prometheus.CounterValue, float64(t.Bytes), p.Name, operation)
			to <- prometheus.MustNewConstMetric(latency, prometheus.CounterValue, t.Seconds, p.Name, operation)
		}
	}
}
