package pool

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// setThinHealth sets condition ThinPoolHealthy from the pools of the status.
func setThinHealth(st *v1alpha1.StorageNodeStatus, s *observation, generation int64) {
	c := metav1.Condition{Type: v1alpha1.ConditionThinPoolHealthy, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonThinPoolHasSpace, ObservedGeneration: generation}
	var faults []string
	thin := false
	for _, p := range st.Pools {
		thin = thin || p.Thin != nil
		switch space := s.pools[p.GUID].space; {
		case space != nil && space.Full:
			c.Reason = v1alpha1.ReasonThinPoolFull
			faults = append(faults, fmt.Sprintf("pool %s is full, and writes to thin volumes that need new space fail", p.Name))
		case p.Thin != nil && p.Thin.NearlyFull:
			if c.Reason != v1alpha1.ReasonThinPoolFull {
				c.Reason = v1alpha1.ReasonThinPoolNearlyFull
			}
			faults = append(faults, fmt.Sprintf("the thin volumes of pool %s use %d%% of their space, and it takes nothing new from %d%% on",
				p.Name, p.Thin.DataPercent, v1alpha1.ThinPoolThresholdPercent))
		}
	}
	if !thin {
		meta.RemoveStatusCondition(&st.Conditions, c.Type)
		return
	}
	if len(faults) > 0 {
		c.Status, c.Message = metav1.ConditionFalse, strings.Join(faults, "; ")+"; delete snapshots or volumes, run fstrim in them, or add disks"
	}
	meta.SetStatusCondition(&st.Conditions, c)
}
