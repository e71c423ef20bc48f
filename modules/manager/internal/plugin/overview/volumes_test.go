package overview_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

func TestARebuildShowsItsEstimatedEnd(t *testing.T) {
	now := time.Now()
	for want, end := range map[string]time.Duration{"40%, ends in 25m": 25 * time.Minute, "40%": -time.Minute} {
		m := v1alpha1.VolumeMirror{Status: v1alpha1.VolumeMirrorStatus{Replicas: []v1alpha1.Replica{
			{State: v1alpha1.ReplicaCurrent}, {State: v1alpha1.ReplicaSyncing, Progress: 40, EstimatedEnd: &metav1.Time{Time: now.Add(end)}},
		}}}
		inventory := &gather.Inventory{}
		inventory.Mirrors = append(inventory.Mirrors, m)
		if got := overview.Volumes(inventory, nil)[0].Rebuild.Text(now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestASecondNodeIsShownWithItsHolder(t *testing.T) {
	for health, relay := range map[string]*v1alpha1.Relay{overview.Healthy: {}, "RelayFailed": {Error: "address already in use"}} {
		m := v1alpha1.VolumeMirror{Status: v1alpha1.VolumeMirrorStatus{
			Holder: &v1alpha1.MirrorHolder{NodeID: "a", Published: true}, SecondNode: &v1alpha1.MirrorHolder{NodeID: "b", Published: true}, Relay: relay,
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionExported, Status: metav1.ConditionTrue}},
		}}
		got := overview.Volumes(&gather.Inventory{Mirrors: []v1alpha1.VolumeMirror{m}}, nil)[0]
		if got.SecondNode.Text() != "b via a" || got.Health != health {
			t.Errorf("got %+v with %q, want %s", got, got.SecondNode.Text(), health)
		}
	}
}
