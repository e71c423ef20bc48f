package metrics

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory/health"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// collectTimeout bounds the reading of the cache.
const collectTimeout = 5 * time.Second

// Gauges of this node. No label names a volume or a drive.
var (
	drives  = prometheus.NewDesc("distort_agent_drives", "Drives of this node by state.", []string{"state"}, nil)
	exports = prometheus.NewDesc("distort_agent_exports", "Volumes of this node by whether their export matched the desired state at the last check.", []string{"exported"}, nil)
	hosts   = prometheus.NewDesc("distort_agent_hosts", "Attachments to this node by whether the target admits their host.", []string{"admitted"}, nil)
	orphans = prometheus.NewDesc("distort_agent_strangers", "Orphans: exports and connections that no object asks for, as of the last check.", nil, nil)
)

// Source is what the gauges are read from.
type Source struct {
	// Cache holds this node's objects.
	Cache client.Reader
	// Orphans are what the target has although no object asks for it; false
	// before the first check.
	Orphans func() ([]string, bool)
	// Sessions counts the connected hosts by the name of the volume.
	Sessions func() map[string]int
	// Health may be nil.
	Health *health.Monitor
	// Traffic reads the I/O of logical volumes by their UUIDs; nil on a node without SPDK.
	Traffic func(context.Context) (map[string]lvol.Stats, error)
}

// collector reads the cache when it is asked, and so costs no request.
type collector struct{ source atomic.Pointer[Source] }

var node = &collector{}

// Node has this node's gauges read from there.
func Node(from Source) { node.source.Store(&from) }

// Describe implements prometheus.Collector.
func (c *collector) Describe(to chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{
		drives, exports, hosts, orphans, sessions, operations, transferred, latency,
		driveWarning, driveSpare, driveUsed, driveErrors, driveTemperature,
	} {
		to <- desc
	}
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(to chan<- prometheus.Metric) {
	source := c.source.Load()
	if source == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	if err := source.collect(ctx, func(desc *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}); err != nil {
		to <- prometheus.NewInvalidMetric(drives, err)
	}
	source.collectHealth(to)
	source.collectVolumes(ctx, to)
}

func (s *Source) collect(ctx context.Context, gauge func(*prometheus.Desc, float64, ...string)) error {
	var devices v1alpha1.NVMeDeviceList
	var partitions v1alpha1.NVMePartitionList
	var volumes v1alpha1.VolumeList
	var attachments v1alpha1.NVMeVolumeAttachmentList
	for _, list := range []client.ObjectList{&devices, &partitions, &volumes, &attachments} {
		if err := s.Cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return err
		}
	}
	states := map[string]float64{
		string(v1alpha1.DeviceAvailable): 0, string(v1alpha1.DeviceClaimed): 0, string(v1alpha1.DeviceUnavailable): 0,
	}
	for i := range devices.Items {
		states[string(devices.Items[i].Status.State)]++
	}
	for state, n := range states {
		gauge(drives, n, state)
	}
	exported, admitted := counts{}, counts{}
	for i := range partitions.Items {
		if p := &partitions.Items[i]; !v1alpha1.OnlySnapshotsRemain(p) {
			exported.count(meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.ConditionExported))
		}
	}
	for i := range volumes.Items {
		exported.count(meta.IsStatusConditionTrue(volumes.Items[i].Status.Conditions, v1alpha1.ConditionExported))
	}
	for i := range attachments.Items {
		admitted.count(meta.IsStatusConditionTrue(attachments.Items[i].Status.Conditions, v1alpha1.ConditionAccessReady))
	}
	gauge(exports, exported.yes, "true")
	gauge(exports, exported.no, "false")
	gauge(hosts, admitted.yes, "true")
	gauge(hosts, admitted.no, "false")
	if list, known := s.Orphans(); known {
		gauge(orphans, float64(len(list)))
	}
	return nil
}

type counts struct{ yes, no float64 }

func (t *counts) count(is bool) {
	if is {
		t.yes++
	} else {
		t.no++
	}
}
