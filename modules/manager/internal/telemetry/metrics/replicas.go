package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var (
	replicated = prometheus.NewDesc("distort_manager_replicated_volumes", "Replicated volumes by the reason of their condition Replicated.", []string{"state"}, nil)
	replicas   = prometheus.NewDesc("distort_manager_replicas", "Replicas of replicated volumes by state.", []string{"state"}, nil)
)

func collectMirrors(mirrors []v1alpha1.VolumeMirror, gauge gauge) {
	byReason := map[string]float64{
		v1alpha1.ReasonReplicated: 0, v1alpha1.ReasonDegraded: 0, v1alpha1.ReasonRebuilding: 0, v1alpha1.ReasonTooFewReplicas: 0, v1alpha1.ReasonNoCurrentReplica: 0,
	}
	byState := map[v1alpha1.ReplicaState]float64{v1alpha1.ReplicaCurrent: 0, v1alpha1.ReplicaStale: 0, v1alpha1.ReplicaSyncing: 0, v1alpha1.ReplicaRemoving: 0}
	for i := range mirrors {
		if c := meta.FindStatusCondition(mirrors[i].Status.Conditions, v1alpha1.ConditionReplicated); c != nil {
			byReason[c.Reason]++
		}
		for _, r := range mirrors[i].Status.Replicas {
			byState[r.State]++
		}
	}
	for reason, count := range byReason {
		gauge(replicated, count, reason)
	}
	for state, count := range byState {
		gauge(replicas, count, string(state))
	}
}
