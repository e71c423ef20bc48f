package metrics

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

var (
	volumeInfo = prometheus.NewDesc("distort_manager_volume_info",
		"1 for each bound volume, with its claim as namespace/name. Join it to the metrics of nodes by the label volume.", []string{"volume", "claim"}, nil)
	replicaInfo = prometheus.NewDesc("distort_manager_replica_info",
		"1 for each replica of a bound VolumeMirror, with its storage node and its state.", []string{"volume", "claim", "replica", "node", "state"}, nil)
	differentBytes = prometheus.NewDesc("distort_manager_volume_different_bytes",
		"In how much the replicas of a bound volume differed at their last comparison.", []string{"volume", "claim"}, nil)
	verifiedAt = prometheus.NewDesc("distort_manager_volume_verified_timestamp_seconds",
		"When that comparison ended. It is absent if it was not completed.", []string{"volume", "claim"}, nil)
)

// collectClaims takes replicas too. A volume that has got a mirror is two objects of one name, and counts once.
func collectClaims(ctx context.Context, all []v1alpha1.Slice, bound func(context.Context, v1alpha1.Slice) (*binding.Record, error), gauge gauge) error {
	seen := map[string]bool{}
	for _, s := range all {
		record, err := bound(ctx, s)
		if err != nil {
			return err
		} else if record == nil {
			continue
		}
		volume, claim := record.Handle.Name, record.BoundTo()
		if !seen[volume] {
			seen[volume] = true
			gauge(volumeInfo, 1, volume, claim)
		}
		if m := model.Of(s).Mirror; m != nil {
			for _, r := range m.Status.Replicas {
				gauge(replicaInfo, 1, volume, claim, r.Name, r.Node, string(r.State))
			}
			if v := m.Status.Verification; v != nil {
				gauge(differentBytes, float64(v.DifferentBytes), volume, claim)
				if v.Error == "" {
					gauge(verifiedAt, float64(v.Time.Unix()), volume, claim)
				}
			}
		}
	}
	return nil
}
