package request

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestEachLimitHasOneEnforcer(t *testing.T) {
	values := map[string]string{ParameterReadMiBps: "5", ParameterWriteIOPS: "20"}
	for class, want := range map[string]Attributes{
		"kernel":    {IOLimits: v1alpha1.IOLimits{ReadMiBps: 5, WriteIOPS: 20}},
		backendZFS:  {IOLimits: v1alpha1.IOLimits{ReadMiBps: 5, WriteIOPS: 20}},
		backendSPDK: {v1alpha1.Attributes{RateLimits: v1alpha1.RateLimits{ReadMiBps: 5}}, v1alpha1.IOLimits{WriteIOPS: 20}},
	} {
		got := Attributes{IOLimits: v1alpha1.IOLimits{ReadMiBps: 1}} // as after a migration
		if err := got.set("parameter", class, v1alpha1.TransportTCP, values); err != nil || got != want {
			t.Errorf("%s: %+v, %v", class, got, err)
		}
	}
}

func TestALimitThatCannotHoldIsRefused(t *testing.T) {
	for says, class := range map[string]map[string]string{
		`w-ios-per-sec "20": only block volumes can be limited`: {ParameterTransport: "nfs", ParameterWriteIOPS: "20"},
		"use r-ios-per-sec and w-ios-per-sec":                   {ParameterTargetBackend: "kernel", ParameterReadWriteIOPS: "1000"},
		`r-ios-per-sec "1": want 0 for no limit, or 2 to`:       {ParameterTargetBackend: "kernel", ParameterReadIOPS: "1"},
	} {
		if got := CheckClass(class, nil, Defaults{}).ParameterError; !strings.Contains(got, says) {
			t.Errorf("%v: %q", class, got)
		}
	}
}
