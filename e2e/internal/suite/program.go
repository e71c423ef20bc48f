package suite

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// scratch is where tests run in a guest and make their files: on its disk, as its
// memory is small.
const scratch = "/var/lib/lab-conformance"

// Program is a test binary and what is run of it.
type Program struct {
	// Module and Package are where the tests are.
	Module, Package string
	// Run chooses them, as -test.run does.
	Run string
	// Skip leaves some out, as -test.skip does.
	Skip string
	// Passes are the names that must have passed.
	Passes []string
	Env    []string
}

// RunInGuest builds the program and runs it in the guest. A test that skips is a
// failure: here is the machine that it skips for elsewhere.
func RunInGuest(t *testing.T, guest *guestexec.Client, p Program) {
	t.Helper()
	built := buildTests(t, p)
	_, err := guest.Output(t.Context(), "mkdir", "-p", "--", scratch)
	Must(t, err)
	t.Cleanup(func() {
		if _, err := guest.Output(context.WithoutCancel(t.Context()), "rm", "-rf", "--", scratch); err != nil {
			t.Error(err)
		}
	})
	binary := scratch + "/" + p.Module + ".test"
	for _, args := range [][]string{{"tee", binary}, {"chmod", "755", binary}} {
		code, err := guest.Run(t.Context(), guestexec.Request{Args: args}, guestexec.Streams{In: bytes.NewReader(built)})
		if err != nil || code != 0 {
			t.Fatalf("copy the test into the guest: exit code %d, %v", code, err)
		}
	}
	var out bytes.Buffer
	code, err := guest.Run(t.Context(), guestexec.Request{
		Args: []string{binary, "-test.v", "-test.run=" + p.Run, "-test.skip=" + p.Skip, "-test.timeout=" + timeLeft(t).String()},
		Env:  append([]string{"TMPDIR=" + scratch, "PATH=/usr/sbin:/usr/bin:/sbin:/bin"}, p.Env...),
	}, guestexec.Streams{Out: &out, Err: &out})
	t.Log("\n" + out.String())
	Must(t, err)
	if code != 0 || strings.Contains(out.String(), "--- SKIP: ") {
		t.Errorf("%s of module %s: exit code %d, or something was skipped", p.Run, p.Module, code)
	}
	for _, name := range p.Passes {
		if !strings.Contains(out.String(), "--- PASS: "+name+" ") {
			t.Errorf("%s has not passed", name)
		}
	}
}

// timeLeft ends a program in a guest before the test ends, so that its stacks are logged. 0 is no limit.
func timeLeft(t *testing.T) time.Duration {
	deadline, limited := t.Deadline()
	if !limited {
		return 0
	}
	return time.Until(deadline) * 9 / 10
}

// buildTests compiles the test binary and returns its content.
func buildTests(t *testing.T, p Program) []byte {
	t.Helper()
	root, err := repo.Root()
	Must(t, err)
	path := filepath.Join(t.TempDir(), p.Module+".test")
	cmd := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-trimpath", "-o", path, p.Package)
	cmd.Dir = filepath.Join(root, "modules", p.Module)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build the tests of module %s: %v\n%s", p.Module, err, out)
	}
	content, err := os.ReadFile(path)
	Must(t, err)
	return content
}
