package metrics

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Transfers are the reads or the writes that have ended.
type Transfers struct {
	Operations, Bytes int64
	// Time is the sum of their latencies.
	Time time.Duration
	// MaxOperations and MaxBytes are the node's limits for one second, or 0.
	MaxOperations, MaxBytes int64
}

// Discards are those that have ended. They transfer no bytes and have no limit.
type Discards struct {
	Operations int64
	// Time is the sum of their latencies.
	Time time.Duration
}

// IO is what the kernel has counted for a volume, or for the connection to one of its replicas.
type IO struct {
	// Volume and Replica are names of objects. Replica is empty for the volume itself.
	Volume, Replica string
	Read, Write     Transfers
	Discard         Discards
	InFlight        int64
	// Blocked: the device has no path. The requests that wait in it may be missing from InFlight.
	Blocked bool
	// Writeback is known only for a volume with a limit of writes.
	Writeback int64
}

var (
	volumeOperations = prometheus.NewDesc("distort_csi_volume_operations_total",
		"Reads, writes and discards of a volume on this node. Flushes count as writes.", []string{"volume", "operation"}, nil)
	volumeBytes     = prometheus.NewDesc("distort_csi_volume_bytes_total", "Bytes that this node has read from and written to a volume.", []string{"volume", "operation"}, nil)
	volumeTime      = prometheus.NewDesc("distort_csi_volume_latency_seconds_total", "Sum of the latencies of the reads, writes and discards of a volume.", []string{"volume", "operation"}, nil)
	volumeQueue     = prometheus.NewDesc("distort_csi_volume_requests_in_flight", "Requests to a volume that have not ended. Always 0 for NFS.", []string{"volume"}, nil)
	volumeBlock     = prometheus.NewDesc("distort_csi_volume_blocked", "1 while a volume holds its I/O because it has no path to its storage, else 0.", []string{"volume"}, nil)
	operationsLimit = prometheus.NewDesc("distort_csi_volume_limit_operations_per_second",
		"The limit that the node sets for a volume. The wait for it is not part of the latency.", []string{"volume", "operation"}, nil)
	bytesLimit = prometheus.NewDesc("distort_csi_volume_limit_bytes_per_second", "The limit that the node sets for the bandwidth of a volume.", []string{"volume", "operation"}, nil)
	writeback  = prometheus.NewDesc("distort_csi_volume_writeback_bytes",
		"Cached data that is being written to a volume with a limit of writes, including what waits for the limit. 0 on a node without debugfs.", []string{"volume"}, nil)

	replicaOperations = prometheus.NewDesc("distort_csi_replica_operations_total",
		"Reads, writes and discards that a volume's mirror has sent to a replica, without those of rebuilds.", []string{"volume", "replica", "operation"}, nil)
	replicaBytes = prometheus.NewDesc("distort_csi_replica_bytes_total", "Bytes of the reads and writes that a mirror has sent to a replica.", []string{"volume", "replica", "operation"}, nil)
	replicaTime  = prometheus.NewDesc("distort_csi_replica_latency_seconds_total",
		"Sum of the latencies of the reads, writes and discards that a mirror has sent to a replica.", []string{"volume", "replica", "operation"}, nil)
	replicaQueue = prometheus.NewDesc("distort_csi_replica_requests_in_flight", "Requests to a replica that have not ended.", []string{"volume", "replica"}, nil)
)

// VolumeCollector reads the statistics of the kernel at each scrape.
type VolumeCollector struct{ read atomic.Pointer[func() []IO] }

// Volumes is the collector of this program. It has no samples until it has a source.
var Volumes = &VolumeCollector{}

// SetSource names the function that reads the statistics.
func (c *VolumeCollector) SetSource(read func() []IO) { c.read.Store(&read) }

// Describe implements prometheus.Collector.
func (c *VolumeCollector) Describe(to chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{
		volumeOperations, volumeBytes, volumeTime, volumeQueue, volumeBlock, operationsLimit, bytesLimit, writeback,
		replicaOperations, replicaBytes, replicaTime, replicaQueue,
	} {
		to <- desc
	}
}

// Collect implements prometheus.Collector.
func (c *VolumeCollector) Collect(to chan<- prometheus.Metric) {
	read := c.read.Load()
	if read == nil {
		return // not a node
	}
	for _, io := range (*read)() {
		operations, bytes, seconds, labels := volumeOperations, volumeBytes, volumeTime, []string{io.Volume}
		if io.Replica != "" {
			operations, bytes, seconds, labels = replicaOperations, replicaBytes, replicaTime, []string{io.Volume, io.Replica}
			to <- prometheus.MustNewConstMetric(replicaQueue, prometheus.GaugeValue, float64(io.InFlight), labels...)
		} else {
			blocked := 0.0
			if io.Blocked {
				blocked = 1
			}
			to <- prometheus.MustNewConstMetric(volumeQueue, prometheus.GaugeValue, float64(io.InFlight), labels...)
			to <- prometheus.MustNewConstMetric(volumeBlock, prometheus.GaugeValue, blocked, labels...)
		}
		if io.Write.MaxOperations+io.Write.MaxBytes > 0 {
			to <- prometheus.MustNewConstMetric(writeback, prometheus.GaugeValue, float64(io.Writeback), io.Volume)
		}
		discardLabels := append(slices.Clone(labels), "discard")
		to <- prometheus.MustNewConstMetric(operations, prometheus.CounterValue, float64(io.Discard.Operations), discardLabels...)
		to <- prometheus.MustNewConstMetric(seconds, prometheus.CounterValue, io.Discard.Time.Seconds(), discardLabels...)
		for operation, t := range map[string]Transfers{"read": io.Read, "write": io.Write} {
			for counter, value := range map[*prometheus.Desc]float64{operations: float64(t.Operations), bytes: float64(t.Bytes), seconds: t.Time.Seconds()} {
				to <- prometheus.MustNewConstMetric(counter, prometheus.CounterValue, value, append(labels, operation)...)
			}
			if t.MaxOperations > 0 {
				to <- prometheus.MustNewConstMetric(operationsLimit, prometheus.GaugeValue, float64(t.MaxOperations), io.Volume, operation)
			}
			if t.MaxBytes > 0 {
				to <- prometheus.MustNewConstMetric(bytesLimit, prometheus.GaugeValue, float64(t.MaxBytes), io.Volume, operation)
			}
		}
	}
}
