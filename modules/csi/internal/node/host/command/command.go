// Package command runs programs: no shell, a fixed environment, a typed error
// with the exit code.
package command

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"

	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Runner runs one program to its end and returns what it wrote to standard
// output, also beside an error. When ctx ends it kills the program and still
// waits: a process inside the kernel may outlive its kill, so callers with a
// deadline run it detached.
type Runner interface {
	Run(ctx context.Context, name string, args ...string) ([]byte, error)
}

// ExitError is a program that ended with a code other than 0.
type ExitError struct {
	Name string
	Args []string
	Code int
	// Stderr is the first part of what it said.
	Stderr string
}

// Error names program, operands, code and message.
func (e *ExitError) Error() string {
	return fmt.Sprintf("%s %s: exit code %d: %s", e.Name, strings.Join(e.Args, " "), e.Code, e.Stderr)
}

// ExitCode is the exit code behind err; false when the program did not end by
// itself.
func ExitCode(err error) (int, bool) {
	var exit *ExitError
	if errors.As(err, &exit) {
		return exit.Code, true
	}
	return 0, false
}

// Exec runs programs of this host, found in the usual directories.
type Exec struct {
	// Files are open in the program, which finds them at FilePath.
	Files []*os.File
	// started may be nil.
	started func(pid int)
}

// FilePath is where a program finds the file with this index.
func FilePath(index int) string { return "/proc/self/fd/" + strconv.Itoa(3+index) }

var _ Runner = Exec{}

const (
	maxStdout = 1 << 20
	maxStderr = 4 << 10
)

// Run implements Runner.
func (e Exec) Run(ctx context.Context, name string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	// The device mapper would wait for the host's udev, which cannot answer into a pod.
	cmd.Env, cmd.ExtraFiles = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C", "DM_DISABLE_UDEV=1"}, e.Files
	// Own group, so that helpers of the program die with it.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	stdout, stderr := limited{limit: maxStdout}, limited{limit: maxStderr}
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	_, end := step.Begin(ctx, name)
	err := cmd.Start()
	if err == nil {
		if e.started != nil {
			e.started(cmd.Process.Pid)
		}
		err = cmd.Wait()
	}
	end(ctx.Err()) // an exit code is an answer, such as blkid's for a blank device
	var exit *exec.ExitError
	switch {
	case err == nil:
		return stdout.kept.Bytes(), nil
	case ctx.Err() != nil:
		return stdout.kept.Bytes(), fmt.Errorf("%s: %w", name, context.Cause(ctx))
	case errors.As(err, &exit) && exit.Exited():
		return stdout.kept.Bytes(), &ExitError{Name: name, Args: args, Code: exit.ExitCode(), Stderr: strings.TrimSpace(stderr.kept.String())}
	default:
		return stdout.kept.Bytes(), fmt.Errorf("run %s: %w", name, err)
	}
}

// limited keeps the first bytes and swallows the rest. An embedded buffer would let io.Copy pass by Write.
type limited struct {
	kept  bytes.Buffer
	limit int
}

func (l *limited) Write(p []byte) (int, error) {
	keep := min(len(p), l.limit-l.kept.Len())
	l.kept.Write(p[:keep])
	return len(p), nil
}

// Require names the programs that this host lacks.
func Require(names ...string) error {
	var failures []error
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			failures = append(failures, fmt.Errorf("program %s is needed: %w", name, err))
		}
	}
	return errors.Join(failures...)
}
