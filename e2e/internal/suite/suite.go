// Package suite runs the end-to-end suites, which are ordinary Go tests that
// find the running lab by an environment variable.
package suite

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// EnvLab names the directory of the running lab; without it the suites skip.
const EnvLab = "DISTORT_E2E_LAB"

// timeout ends a suite that hangs outside of a wait. On a slow machine, a sound one takes up to half of it.
const timeout = 3 * time.Hour

// stopDelay is what an interrupted test run may take to end.
const stopDelay = 10 * time.Second

// Options of Run.
type Options struct {
	// Repo is the checkout, Lab the directory of the running lab.
	Repo, Lab string
	// Commit is that of the checkout when the lab was started.
	Commit string
	// Flags are further ones of go test.
	Flags []string
	// Out and Err receive what go test prints.
	Out, Err io.Writer
	// Ended is told each outcome at once.
	Ended func(Test, Outcome) error
}

// FailedError is the failure of a test.
type FailedError struct {
	Test Test

	cause    error
	messages string
}

func (e *FailedError) Error() string { return fmt.Sprintf("%s: %v%s", e.Test, e.cause, e.messages) }

func (e *FailedError) Unwrap() error { return e.cause }

// Run runs tests against a lab. They share its drives, so they run one after the
// other, and the first that fails ends the run: the next would only trip over what
// it has left. Run returns the tests that it has not begun.
func Run(ctx context.Context, o Options, tests []Test) (left []Test, err error) {
	for len(tests) > 0 {
		end := 1
		for end < len(tests) && tests[end].Suite == tests[0].Suite {
			end++
		}
		if left, err := runSuite(ctx, o, tests[:end]); err != nil {
			return slices.Concat(left, tests[end:]), err
		}
		tests = tests[end:]
	}
	return nil, nil
}

// runSuite is Run for tests of one suite.
func runSuite(ctx context.Context, o Options, tests []Test) ([]Test, error) {
	var names []string
	for _, test := range tests {
		names = append(names, test.Name)
	}
	args := []string{"test", "-count=1", "-json", "-vet=off", "-failfast", "-timeout=" + timeout.String(), "-run=^(" + strings.Join(names, "|") + ")$"}
	cmd := exec.CommandContext(ctx, "go", slices.Concat(args, []string{"./" + suitesDir + "/" + tests[0].Suite}, o.Flags)...)
	cmd.Dir = filepath.Join(o.Repo, "e2e")
	cmd.Env = append(os.Environ(), EnvLab+"="+o.Lab)
	cmd.Stderr = o.Err
	// go test does not pass a signal on to the test binary.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = stopDelay
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return tests, err
	}
	run := &suiteRun{Options: o, left: slices.Clone(tests), current: tests[0], begin: time.Now()}
	if err := errors.Join(run.read(events), cmd.Wait()); err != nil {
		// That covers a test binary that did not compile, or died.
		run.left = slices.DeleteFunc(run.left, func(t Test) bool { return t == run.current || choosesTests(o.Flags) })
		return run.left, errors.Join(&FailedError{Test: run.current, cause: err, messages: run.last.String()}, run.end(Failed))
	}
	return nil, nil
}

// choosesTests reports whether the flags override the list of tests. Another run would then begin with the failed one.
func choosesTests(flags []string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool {
		name, _, _ := strings.Cut(flag, "=")
		return name == "-run" || name == "--run"
	})
}

// suiteRun follows one go test.
type suiteRun struct {
	Options
	left    []Test
	current Test
	begin   time.Time
	last    lastMessages
}

// read prints what the events of go test -json have as output, and passes on which tests have passed or skipped.
func (r *suiteRun) read(events io.Reader) error {
	var failures []error
	for decoder := json.NewDecoder(bufio.NewReader(events)); ; {
		var event struct{ Action, Test, Output string }
		if err := decoder.Decode(&event); errors.Is(err, io.EOF) {
			return errors.Join(failures...)
		} else if err != nil {
			_, _ = io.Copy(r.Out, events) // or go test would block
			return fmt.Errorf("read the output of go test: %w", err)
		}
		fmt.Fprint(io.MultiWriter(r.Out, &r.last), event.Output)
		if event.Test == "" || strings.Contains(event.Test, "/") {
			continue
		}
		switch event.Action {
		case "run":
			r.current.Name, r.begin = event.Test, time.Now()
			r.left = slices.DeleteFunc(r.left, func(t Test) bool { return t == r.current })
		case "pass":
			failures = append(failures, r.end(Passed))
		case "skip":
			failures = append(failures, r.end(Skipped))
		}
	}
}

func (r *suiteRun) end(state State) error {
	return r.Ended(r.current, Outcome{State: state, Commit: r.Commit, Took: time.Since(r.begin).Round(time.Second)})
}
