package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// cleanupDelay is how long an interrupted spec may take to remove its objects.
const cleanupDelay = 5 * time.Minute

// Run is one run of the suite.
type Run struct {
	// Program is the suite; Definition a folder of e2e/upstream.
	Program, Definition string
	Kubeconfig, Kubectl string
	// Registries is the suite's --kube-test-repo-list; empty means upstream's images.
	Registries string
	// Focus is a regular expression for the names of specs; empty means all.
	Focus string
	// Results is the file of outcomes. Specs that have passed or were skipped there are not run.
	Results string
}

// Do runs what is left, and summarizes all outcomes so far.
func (r Run) Do(ctx context.Context, out io.Writer) error {
	before, err := Read(r.Results)
	if err != nil {
		return err
	}
	done := r.Results + ".done"
	if err := os.MkdirAll(filepath.Dir(done), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(done, []byte(strings.Join(before.specs(passed, skipped), "\n")), 0o644); err != nil {
		return err
	}
	defer os.Remove(done)
	cmd := exec.CommandContext(ctx, r.Program,
		"--kubeconfig", r.Kubeconfig, "--kubectl-path", r.Kubectl, "--kube-test-repo-list", r.Registries,
		"--repo-root", r.Definition, "--storage.testdriver", filepath.Join(r.Definition, "driver.yaml"),
		"--results", r.Results, "--done", done, "--ginkgo.focus", cmp.Or(r.Focus, "External.Storage"),
		"--ginkgo.timeout=48h", "--ginkgo.fail-on-empty", "--ginkgo.silence-skips", "--ginkgo.no-color", "--disable-log-dump")
	cmd.Stdout, cmd.Stderr = out, out
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = cleanupDelay
	failure := cmd.Run()
	after, err := Read(r.Results)
	if err == nil {
		fmt.Fprintf(out, "\nOutcomes in %s: ", r.Results)
		after.Summarize(out)
	}
	return errors.Join(failure, err)
}
