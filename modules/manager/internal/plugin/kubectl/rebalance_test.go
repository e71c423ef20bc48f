package kubectl_test

import (
	"testing"

	"github.com/distort-io/distort/modules/manager/internal/plugin/admin/rebalance"
)

func TestRebalance(t *testing.T) {
	newVolume(t, namespaceOf(t), "data")
	term := open(t, server.viewer)
	term.run(t, "rebalance", "--apply").ended(t, 0, "storage-a  drive SN-A-1   12%   12%", "There is nothing to move.")
	var plan rebalance.Plan
	if term.run(t, "rebalance", "-o", "json").decode(t, &plan); len(plan.Stores) != 1 || plan.Moves == nil || plan.Skipped == nil {
		t.Errorf("got %+v", plan)
	}
	for flag, says := range map[string]string{
		"--parallel=0":              "--parallel 0: must be from 1 to 32",
		"--to=SN-A-2":               `--to "SN-A-2": must be`,
		"--topology-key=a b":        `--topology-key "a b": must be a label key`,
		"--default-network-domain=": `--default-network-domain "": must be`,
	} {
		term.run(t, "rebalance", flag).ended(t, 2, says)
	}
}
