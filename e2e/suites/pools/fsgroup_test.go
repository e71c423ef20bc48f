package pools

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// With agent.nfs the driver applies fsGroup to both kinds of volumes.
func withFSGroup(t *testing.T, w *world) {
	const zvol, name, private = "grouped", "user", flow.DataDir + "/private"
	run := func(claim, script string) string {
		t.Helper()
		_, err := w.StartPod(t.Context(), flow.Pod{Name: name, Image: prepare.WorkloadImage, Claim: claim, Node: first, User: 1500})
		suite.Must(t, err)
		out, err := w.Exec(t.Context(), name, "sh", "-ec", script)
		suite.Must(t, err)
		suite.Must(t, w.DeletePod(t.Context(), name))
		return strings.TrimSpace(out)
	}
	run(shared, "mkdir -m 700 "+private+"; echo kept >"+private+"/file")
	if got := run(shared, "cat "+private+"/file; rm -r "+private); got != "kept" {
		t.Errorf("the second pod reads %q", got)
	}

	w.provision(t, flow.Claim{Name: zvol, Size: "64Mi"})
	if got := run(zvol, "stat -c '%g %a' "+flow.DataDir); got != "1500 2775" {
		t.Errorf("the root of the zvol's filesystem has group and mode %s, want 1500 2775", got)
	}
	suite.Must(t, w.DeleteClaim(t.Context(), zvol))
}
