package replication

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/e2e/internal/browser"
	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// TestTheDashboardFollowsAFailover leaves the screenshots dashboard-*.png in the lab's logs.
func TestTheDashboardFollowsAFailover(t *testing.T) {
	chromium, err := exec.LookPath(cmp.Or(os.Getenv(browser.EnvChromium), "chromium-headless-shell"))
	if err != nil {
		t.Skipf("needs Chromium, which `lab prepare --only browser` installs: %v", err)
	}
	w := world.OpenForReplicas(t, "e2e-dashboard")
	b := w.Backends(world.Block)[0]
	w.Provide(b)
	database := create(w, "database", class(b, nil))
	uploads := create(w, "uploads", class(b, map[string]string{"node-selector": "kubernetes.io/hostname!=" + second}))
	w.Start(world.NodeA, database, uploads)
	w.KeepWriting(database)
	w.KeepWriting(uploads)

	address, err := w.Lab.StartDashboard(t.Context())
	t.Cleanup(func() { w.Must(w.Lab.StopDashboard(context.WithoutCancel(t.Context()))) })
	w.Must(err)
	page := browser.Open(t, chromium)
	page.Visit(address)
	screenshot := func(name string) { page.Screenshot(filepath.Join(w.Lab.LogDir(), "dashboard-"+name+".png")) }
	row := func(v *world.Volume) string { return fmt.Sprintf(`#volumes [data-key="%s/%s"]`, w.Namespace, v.Claim) }
	secondNode := fmt.Sprintf(`#nodes [data-key="%s"] header`, second)

	page.Await(row(database), "Healthy", first, second, world.NodeA, "IOPS")
	page.Await("#problems", "Nothing needs attention")
	page.Await("#nodes", first, second, third)
	screenshot("healthy")

	w.Must(w.Lab.PowerOff(t.Context(), second))
	goesOnWithout(w, second, database)
	page.Await(secondNode, v1alpha1.ReasonHeartbeatExpired)
	page.Await("#problems", second, v1alpha1.ReasonDegraded, database.Claim, "1 of 2 replicas are current")
	page.Await(row(uploads), "Healthy")
	page.Await(row(database), v1alpha1.ReasonDegraded, "Stale", "IOPS")
	screenshot("failover")
	page.SetColorScheme("dark")
	page.Activate(row(database) + " button")
	page.Await("#details", "What explain says", "Replicas (1/2 current)", "Stale", "IOPS")
	screenshot("details")
	page.Press(browser.Escape)
	page.SetColorScheme("light")

	w.PowerOn(second)
	w.Await(database, "has all its replicas", flow.Replicated)
	page.Await(row(database), "Healthy", "IOPS")
	page.Await(secondNode, "Ready")
	page.Await("#problems", "Nothing needs attention")
	screenshot("healed")
	if len(page.Errors) > 0 {
		t.Errorf("the page had errors: %q", page.Errors)
	}
	w.Finish(database, uploads)
}
