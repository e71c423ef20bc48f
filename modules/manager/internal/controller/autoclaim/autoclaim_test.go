package autoclaim_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/autoclaim"
)

func TestRules(t *testing.T) {
	drive := v1alpha1.NVMeDeviceSpec{Model: "SAMSUNG MZQL2/3T8", TotalCapacity: 3 << 40}
	for rule, want := range map[string]bool{
		`{}`: true, `{"model":"samsung*"}`: true, `{"model":"SAMSUNG"}`: false, `{"model":"SAMSUNG.*"}`: false,
		`{"minSize":"3Ti","maxSize":"3.5T"}`: true, `{"minSize":"4T"}`: false, `{"maxSize":1000}`: false,
		`{"nodeSelector":{"pool":"fast"}}`: true, `{"nodeSelector":{"pool":"fast","zone":"a"}}`: false, `{"nodeSelector":{"not a key":""}}`: false,
	} {
		if rules, err := autoclaim.Parse("[" + rule + "]"); err != nil || rules[0].Matches(drive, labels.Set{"pool": "fast"}) != want {
			t.Errorf("%s: %v; want a match: %v", rule, err, want)
		}
	}
	if _, err := autoclaim.Parse(`[{"models":"x"}]`); err == nil || !strings.Contains(err.Error(), `unknown field "models"`) {
		t.Errorf("a misspelt field: %v", err)
	}
}

func TestANetworkDiskOfACloudMatchesOnlyItsWholeModelName(t *testing.T) {
	const network, local = "Amazon Elastic Block Store", "Amazon EC2 NVMe Instance Storage"
	for _, tc := range []struct {
		pattern, model string
		want           bool
	}{
		{"", network, false},
		{"*", network, false},
		{"Amazon*", network, false},
		{"amazon elastic block store", network, true},
		{"", local, true},
		{"Amazon*", local, true},
	} {
		rule := autoclaim.Rule{Model: tc.pattern}
		if got := rule.Matches(v1alpha1.NVMeDeviceSpec{Model: tc.model}, nil); got != tc.want {
			t.Errorf("model %q matches %q: %v, want %v", tc.pattern, tc.model, got, tc.want)
		}
	}
}
