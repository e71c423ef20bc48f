package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var poolDegraded = prometheus.NewDesc("distort_manager_pool_degraded", "1 when a ZFS pool has lost redundancy, else 0.", []string{"node", "pool"}, nil)

func collectPools(owners []v1alpha1.StorageNode, gauge gauge) {
	for i := range owners {
		byName := map[string]float64{} // a pool that is missing keeps its name, which another one may have now
		for _, p := range owners[i].Status.Pools {
			if p.Degraded {
				byName[p.Name] = 1
			} else if _, seen := byName[p.Name]; !seen {
				byName[p.Name] = 0
			}
		}
		for name, degraded := range byName {
			gauge(poolDegraded, degraded, owners[i].Name, name)
		}
	}
}
