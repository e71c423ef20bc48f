package request

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestPlacementParameters(t *testing.T) {
	type values = map[string]string
	type rules = v1alpha1.PlacementRules
	for _, c := range []struct {
		given values
		want  Placement
		says  string
	}{
		{given: values{"spread": "Preferred", "node-selector": " ", "prefer-pod-node": "no"}},
		{given: values{"nodeSelector": "zone in (b, a), tier = fast"}, want: Placement{Rules: rules{NodeSelector: "tier=fast,zone in (a,b)"}}},
		{given: values{"diskSelector": "tier: fast\nvendor: x\n"}, want: Placement{Rules: rules{DriveSelector: "tier=fast,vendor=x"}}},
		{given: values{"spread": "hard", "failureDomain": " topology.kubernetes.io/zone"},
			want: Placement{Rules: rules{Spread: v1alpha1.SpreadRequired, FailureDomain: "topology.kubernetes.io/zone"}}},
		{given: values{"spread": "false"}, want: Placement{Rules: rules{Spread: v1alpha1.SpreadOff}}},
		{given: values{"spread_by_label": "b, a b", "keepTogetherByLabel": "c", "preferPodNode": "yes"},
			want: Placement{SpreadBy: []string{"a", "b"}, TogetherBy: []string{"c"}, PreferPodNode: true}},

		{given: values{"node-selector": "tier fast"}, says: `parameter node-selector "tier fast": want a label selector`},
		{given: values{"drive-selector": "a=b", "pool": "tank"}, says: "parameter drive-selector: belongs to target-backend"},
		{given: values{"spread": "always"}, says: `parameter spread "always": want "preferred", "required" or "off"`},
		{given: values{"spread-by-label": "app=db"}, says: `parameter spread-by-label "app=db": want the key of a label, without a value`},
		{given: values{"failure-domain": "zone,rack"}, says: `parameter failure-domain "zone,rack": names 2 labels, at most 1`},
		{given: values{"spread": "off", "failure-domain": "zone"}, says: `parameter failure-domain "zone": has no effect with spread "off"`},
		{given: values{"spread": "required", "spread-by-label": "a", "keep-together-by-label": "a"}, says: "apart and together"},
	} {
		p, err := parseParameters(c.given, Defaults{Backend: v1alpha1.BackendKernel})
		if c.says != "" {
			if !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%v: error %v, want %q", c.given, err, c.says)
			}
		} else if diff := cmp.Diff(c.want, p.placement); err != nil || diff != "" {
			t.Errorf("%v: %v (-want +got):\n%s", c.given, err, diff)
		}
	}
}
