package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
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
	// Skip is a regular expression for the names of specs that are left out; empty means none.
	Skip string
	// Results is the file of outcomes. Specs that have passed or were skipped there are not run.
	Results string
	// Parallel is how many specs run at once. Those marked Serial run alone, at the end.
	Parallel int
}

// Do runs what is left, and summarizes all outcomes so far.
func (r Run) Do(ctx context.Context, out *os.File) error {
	before, err := Read(r.Results)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "distort-upstream-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	done := []byte(strings.Join(before.specs(passed, skipped), "\n"))
	if err := errors.Join(os.MkdirAll(filepath.Dir(r.Results), 0o755), os.WriteFile(filepath.Join(scratch, "done"), done, 0o644)); err != nil {
		return err
	}
	failures := make([]error, r.Parallel)
	var group sync.WaitGroup
	for i := range failures {
		group.Go(func() { failures[i] = r.process(ctx, out, scratch, `--ginkgo.skip=\[Serial\]`) })
	}
	group.Wait()
	failures = append(failures, r.process(ctx, out, scratch, "--ginkgo.fail-on-empty"))
	after, err := Read(r.Results)
	if err == nil && len(after) == 0 {
		err = fmt.Errorf("no outcome was written to %s", r.Results)
	}
	if err == nil {
		fmt.Fprintf(out, "\nOutcomes in %s: ", r.Results)
		after.Summarize(out)
	}
	return errors.Join(cmp.Or(failures...), err)
}

// process runs the specs that are neither done nor claimed by another process in scratch.
func (r Run) process(ctx context.Context, out *os.File, scratch, more string) error {
	cmd := exec.CommandContext(ctx, r.Program,
		"--kubeconfig", r.Kubeconfig, "--kubectl-path", r.Kubectl, "--kube-test-repo-list", r.Registries,
		"--repo-root", r.Definition, "--storage.testdriver", filepath.Join(r.Definition, "driver.yaml"),
		"--results", r.Results, "--done", filepath.Join(scratch, "done"), "--claims", scratch, "--ginkgo.focus", cmp.Or(r.Focus, "External.Storage"),
		"--ginkgo.timeout=48h", "--ginkgo.silence-skips", "--ginkgo.no-color", "--disable-log-dump", more)
	if r.Skip != "" {
		cmd.Args = append(cmd.Args, "--ginkgo.skip", r.Skip)
	}
	cmd.Stdout, cmd.Stderr = out, out
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = cleanupDelay
	return cmd.Run()
}
