package figures

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// Origin is the machine and the code that a figure was measured with.
type Origin struct {
	Processor string
	CPUs      int
	Commit    string
	// Modified reports whether the checkout had uncommitted changes to code.
	Modified bool
}

// CurrentOrigin describes this machine and the git checkout that contains dir.
func CurrentOrigin(ctx context.Context, dir string) (Origin, error) {
	cpuinfo, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return Origin{}, err
	}
	commit, err := git(ctx, dir, "rev-parse", "--short=8", "HEAD")
	if err != nil {
		return Origin{}, err
	}
	// Documents do not count, because the benchmarks themselves change them.
	changes, err := git(ctx, dir, "status", "--porcelain", "--", ":(top)", ":(top,exclude)docs", ":(top,exclude)*.md")
	if err != nil {
		return Origin{}, err
	}
	return Origin{Processor: processorModel(string(cpuinfo)), CPUs: runtime.NumCPU(), Commit: commit, Modified: changes != ""}, nil
}

// String returns the sentence that a page prints.
func (o Origin) String() string {
	sentence := fmt.Sprintf("Measured on %s with %d CPUs, at commit %s", o.Processor, o.CPUs, o.Commit)
	if o.Modified {
		sentence += " with uncommitted changes"
	}
	return sentence + "."
}

func processorModel(cpuinfo string) string {
	for line := range strings.Lines(cpuinfo) {
		name, value, _ := strings.Cut(line, ":")
		if strings.TrimSpace(name) == "model name" {
			return strings.TrimSpace(value)
		}
	}
	return "an unknown processor"
}

func git(ctx context.Context, dir string, args ...string) (string, error) {
	var stderr bytes.Buffer
	command := exec.CommandContext(ctx, "git", append([]string{"--no-optional-locks"}, args...)...)
	command.Dir = dir
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("git %s in %s: %w: %s", args[0], dir, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
