package suite

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// Upgrade upgrades the lab's chart with the values that the given one has beside
// those of the lab; the zero Chart goes back to these. It returns when the controllers work.
func Upgrade(t *testing.T, l *lab.Lab, chart install.Chart) {
	t.Helper()
	Must(t, l.Install(t.Context(), chart))
	config, err := l.Config()
	Must(t, err)
	f, err := flow.New(config, l, install.Namespace)
	Must(t, err)
	Must(t, f.WaitLeaders(t.Context()))
}

// InstallReleased puts the released version into a cluster that has never seen the checkout's kinds.
func InstallReleased(t *testing.T, l *lab.Lab, f *flow.Flow, values []string) {
	t.Helper()
	ctx, released := t.Context(), Prepared(t, prepare.StepReleased)
	_, err := l.Push(ctx, prepare.StepReleased, prepare.Artifacts{prepare.StepReleased: released})
	Must(t, err)
	Must(t, l.Uninstall(ctx))
	Must(t, f.DeleteKinds(ctx))
	Must(t, l.ServeSnapshots(ctx))
	Upgrade(t, l, install.Chart{Dir: patientChart(t, released), Images: filepath.Join(released, prepare.ImageValues), Values: values})
}

// patientChart is the released chart with a later first liveness probe. The chart of 0.0.1 has no startup
// probes, so on a slow host kubelet restarts the sidecars again and again before they have started.
func patientChart(t *testing.T, released string) string {
	dir := t.TempDir()
	Must(t, os.CopyFS(dir, os.DirFS(filepath.Join(released, prepare.ReleasedChart))))
	path := filepath.Join(dir, "templates", "_helpers.tpl")
	text, err := os.ReadFile(path)
	Must(t, err)
	Must(t, os.WriteFile(path, bytes.ReplaceAll(text, []byte("initialDelaySeconds: 10\n"), []byte("initialDelaySeconds: 600\n")), 0o644))
	return dir
}

// Release is the one that InstallReleased installs.
func Release(t *testing.T) repo.Release {
	t.Helper()
	root, err := repo.Root()
	Must(t, err)
	release, err := repo.Released(root)
	Must(t, err)
	return release
}
