package eligibility

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestSelection(t *testing.T) {
	nodeLabels := map[string]string{"zone": "a"}
	device := &v1alpha1.NVMeDevice{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"tier": "slow", "vendor": "x"}}}
	for name, c := range map[string]struct {
		rules       v1alpha1.PlacementRules
		layout      v1alpha1.DriveLayout
		node, drive Reason
	}{
		"no rules":                 {},
		"the node":                 {rules: v1alpha1.PlacementRules{NodeSelector: "zone in (a,b)"}},
		"another node":             {rules: v1alpha1.PlacementRules{NodeSelector: "zone!=a"}, node: NodeNotSelected},
		"labels of both objects":   {rules: v1alpha1.PlacementRules{DriveSelector: "tier=fast,vendor=x"}},
		"the claim's label counts": {rules: v1alpha1.PlacementRules{DriveSelector: "tier=slow"}, drive: DriveNotSelected},
		"a preferred domain":       {rules: v1alpha1.PlacementRules{FailureDomain: "rack"}},
		"a required domain":        {rules: v1alpha1.PlacementRules{FailureDomain: "zone", Spread: v1alpha1.SpreadRequired}},
		"no required domain":       {rules: v1alpha1.PlacementRules{FailureDomain: "rack", Spread: v1alpha1.SpreadRequired}, node: NoFailureDomain},
		"its layout":               {layout: v1alpha1.LayoutPartition},
		"another layout":           {layout: v1alpha1.LayoutLvol, drive: OtherLayout},
	} {
		s, err := Select(c.rules)
		if err != nil {
			t.Fatal(err)
		}
		claim := &v1alpha1.NVMeDeviceClaim{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"tier": "fast"}}, Spec: v1alpha1.NVMeDeviceClaimSpec{Layout: c.layout}}
		if node, drive := s.Node(nodeLabels), s.Drive(device, claim, new(backend.Named(backend.GPT))); node != c.node || drive != c.drive {
			t.Errorf("%s: node %q and drive %q, want %q and %q", name, node, drive, c.node, c.drive)
		}
	}
	if _, err := Select(v1alpha1.PlacementRules{DriveSelector: "a in b"}); err == nil || !strings.Contains(err.Error(), `driveSelector "a in b"`) {
		t.Errorf("error %v, want field and value", err)
	}
}
