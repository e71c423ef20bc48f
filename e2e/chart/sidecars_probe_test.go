package chart

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

func TestSidecarsHaveTenMinutesToStart(t *testing.T) {
	sidecars := 0
	for _, d := range typed[appsv1.Deployment](t, render(t, "--set", "snapshots.enabled=true"), "Deployment") {
		for _, c := range d.Spec.Template.Spec.Containers[1:] {
			sidecars++
			if p := c.StartupProbe; p == nil || p.PeriodSeconds*p.FailureThreshold < 600 {
				t.Errorf("%s has the startup probe %v", c.Name, p)
			}
		}
	}
	if sidecars != 4 {
		t.Errorf("%d sidecars, want 4", sidecars)
	}
}
