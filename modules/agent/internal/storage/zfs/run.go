package zfs

import (
	"context"
	"fmt"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
)

// run starts a program of ZFS and returns the lines that it printed. The caller
// holds the lock of what the program works on.
func (m *Manager) run(ctx context.Context, name string, args ...string) ([]string, error) {
	return m.feed(ctx, nil, name, args...)
}

// feed is run for a program that reads its standard input.
func (m *Manager) feed(ctx context.Context, stdin []byte, name string, args ...string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	result, err := m.runner.Run(ctx, command.New(name, args...).WithStdin(string(stdin)))
	var lines []string
	if out := strings.TrimSuffix(string(result.Stdout), "\n"); out != "" {
		lines = strings.Split(out, "\n")
	}
	if err != nil {
		return nil, &failedError{Classify(err), lines, string(result.Stderr)}
	}
	noteProgress(ctx, args[0])
	return lines, nil
}

// failedError has all that a program printed: one with several operands goes on after a failure.
type failedError struct {
	error
	lines  []string
	stderr string
}

func (e *failedError) Unwrap() error { return e.error }

// fields splits a line of the scripted format, which must have n of them: a tab or
// a line break in a property shows as another number.
func fields(line string, n int) ([]string, error) {
	out := strings.Split(line, "\t")
	if len(out) != n {
		return nil, fmt.Errorf("line %q of ZFS has %d fields, want %d", line, len(out), n)
	}
	return out, nil
}
