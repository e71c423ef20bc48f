package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var (
	thinData      = prometheus.NewDesc("distort_manager_thin_pool_data_used_ratio", "Part of its data space that the fullest thin pool of a storage node uses.", []string{"node"}, nil)
	thinMetadata  = prometheus.NewDesc("distort_manager_thin_pool_metadata_used_ratio", "Part of its metadata space that the fullest thin pool of a storage node uses.", []string{"node"}, nil)
	thinUnhealthy = prometheus.NewDesc("distort_manager_thin_pools_unhealthy", "Thin pools of a storage node that are nearly full, full or failed.", []string{"node"}, nil)
)

func collectThinPools(devices []v1alpha1.NVMeDevice, owners []v1alpha1.StorageNode, gauge gauge) {
	type worst struct{ data, metadata, unhealthy int32 }
	nodes := map[string]worst{}
	for i := range devices {
		d := &devices[i]
		if d.Status.VolumeGroup == nil || d.Status.VolumeGroup.ThinPool == nil {
			continue
		}
		w, pool := nodes[d.Spec.NodeName], d.Status.VolumeGroup.ThinPool
		w.data, w.metadata = max(w.data, pool.DataPercent), max(w.metadata, pool.MetadataPercent)
		if meta.IsStatusConditionFalse(d.Status.Conditions, v1alpha1.ConditionThinPoolHealthy) {
			w.unhealthy++
		}
		nodes[d.Spec.NodeName] = w
	}
	for i := range owners {
		for _, p := range owners[i].Status.Pools {
			if p.Thin == nil {
				continue
			}
			w := nodes[owners[i].Name]
			w.data = max(w.data, p.Thin.DataPercent)
			if p.Thin.NearlyFull {
				w.unhealthy++
			}
			nodes[owners[i].Name] = w
		}
	}
	for node, w := range nodes {
		gauge(thinData, float64(w.data)/100, node)
		gauge(thinMetadata, float64(w.metadata)/100, node)
		gauge(thinUnhealthy, float64(w.unhealthy), node)
	}
}
