// Package suite runs the end-to-end suites, which are ordinary Go tests that
// find the running lab by an environment variable.
package suite

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// EnvLab names the directory of the running lab; without it the suites skip.
const EnvLab = "DISTORT_E2E_LAB"

// timeout ends a suite that hangs. With emulated guests on a slow machine, a sound one takes up to half of it.
const timeout = 3 * time.Hour

// stopDelay is what an interrupted test run may take to end.
const stopDelay = 10 * time.Second

// Options of Run.
type Options struct {
	// Repo is the checkout, Lab the directory of the running lab.
	Repo, Lab string
	// Suites are run in this order; all that there are when empty. "pools/TestPools" is one test of a suite.
	Suites []string
	// Flags are further ones of go test.
	Flags []string
	// Out and Err receive what go test prints.
	Out, Err io.Writer
}

// FailedError is the failure of a suite.
type FailedError struct {
	// Left are that suite and those that were to follow it.
	Left []string

	cause    error
	messages string
}

func (e *FailedError) Error() string {
	return fmt.Sprintf("suite %s: %v; not run: %v%s", e.Left[0], e.cause, e.Left[1:], e.messages)
}

func (e *FailedError) Unwrap() error { return e.cause }

// Run runs suites against a lab. They share its drives, so they run one after the
// other, and what a failed suite leaves ends the run: the next would only trip
// over it.
func Run(ctx context.Context, o Options) error {
	module := filepath.Join(o.Repo, "e2e")
	names, err := choose(module, o.Suites)
	if err != nil {
		return err
	}
	for i, name := range names {
		args := append([]string{"test", "-count=1", "-v", "-timeout=" + timeout.String()}, o.Flags...)
		folder, test, one := strings.Cut(name, "/")
		if one {
			args = append(args, "-run=^"+test+"$")
		}
		cmd := exec.CommandContext(ctx, "go", append(args, "./"+suitesDir+"/"+folder)...)
		cmd.Dir = module
		cmd.Env = append(os.Environ(), EnvLab+"="+o.Lab)
		var last lastMessages
		cmd.Stdout, cmd.Stderr = io.MultiWriter(o.Out, &last), o.Err
		// go test does not pass a signal on to the test binary.
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
		cmd.WaitDelay = stopDelay
		if err := cmd.Run(); err != nil {
			return &FailedError{Left: names[i:], cause: err, messages: last.String()}
		}
	}
	return nil
}

// suitesDir holds a folder for each suite.
const suitesDir = "suites"

// choose returns the suites to run.
func choose(module string, wanted []string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Join(module, suitesDir))
	if err != nil {
		return nil, fmt.Errorf("suites: %w", err)
	}
	var names []string
	for _, entry := range entries {
		if entry.IsDir() {
			names = append(names, entry.Name())
		}
	}
	for _, name := range wanted {
		folder, _, one := strings.Cut(name, "/")
		if !slices.Contains(names, folder) {
			return nil, fmt.Errorf("no suite %q; there are %v", folder, names)
		}
		if tests, err := testsOf(module, folder); err != nil {
			return nil, err
		} else if one && !slices.Contains(tests, name) {
			return nil, fmt.Errorf("no test %q; there are %v", name, tests)
		}
	}
	if len(wanted) > 0 {
		return wanted, nil
	}
	return names, nil
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\)`)

// testsOf lists the tests of a suite as "suite/TestName".
func testsOf(module, suite string) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(module, suitesDir, suite, "*_test.go"))
	var tests []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for _, m := range testFunction.FindAllSubmatch(text, -1) {
			tests = append(tests, suite+"/"+string(m[1]))
		}
	}
	return tests, err
}
