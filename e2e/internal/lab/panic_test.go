package lab

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/process"
)

// recordedPanic is the console of a guest of QEMU 7.2 whose flags were 03d0a402.
func recordedPanic(t *testing.T) string {
	t.Helper()
	console, err := os.ReadFile("testdata/miscomputed-flags.txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(console)
}

func writeConsole(t *testing.T, l *Lab, name, text string) {
	t.Helper()
	err := errors.Join(os.MkdirAll(l.LogDir(), 0o755), os.MkdirAll(filepath.Dir(l.Console(name)), 0o755),
		os.WriteFile(l.Console(name), []byte(text), 0o644))
	if err != nil {
		t.Fatal(err)
	}
}

func TestPanicIsSeenOnTheConsoleAndKept(t *testing.T) {
	l := New(t.TempDir(), io.Discard)
	alive, dead := layout.Nodes()[0].Name, layout.Nodes()[1].Name
	writeConsole(t, l, alive, "LAB 16.25 guest is set up\n")
	if err := l.Panicked(); err != nil {
		t.Fatalf("nothing has panicked: %v", err)
	}
	for flags, want := range map[string]struct{ is, not error }{
		"03d0a402": {ErrEmulation, ErrPanicked},
		"00010046": {ErrPanicked, ErrEmulation},
		"003f7fd7": {ErrPanicked, ErrEmulation}, // every flag that exists
	} {
		console := strings.ReplaceAll(recordedPanic(t), "03d0a402", flags)
		writeConsole(t, l, dead, console)
		err := l.Panicked()
		if !errors.Is(err, want.is) || errors.Is(err, want.not) || !strings.Contains(err.Error(), dead) || strings.Contains(err.Error(), alive) {
			t.Errorf("flags %s: err = %v, want of %s that %v", flags, err, dead, want.is)
		}
		if kept, err := os.ReadFile(filepath.Join(l.LogDir(), dead+"-panic.log")); err != nil || string(kept) != console {
			t.Errorf("kept console: %q, %v", kept, err)
		}
	}
}

func TestAPanicDuringTheBootIsNamedAndKept(t *testing.T) {
	l := New(t.TempDir(), io.Discard)
	name := layout.Nodes()[0].Name
	writeConsole(t, l, name, recordedPanic(t))
	if err := l.waitGuest(t.Context(), name, process.Identity{}); !errors.Is(err, ErrEmulation) {
		t.Errorf("err = %v, want the panic", err)
	}
	if _, err := os.Stat(filepath.Join(l.LogDir(), name+"-panic.log")); err != nil {
		t.Error(err)
	}
}

func TestAPanicCancelsWhatWaitsForTheGuest(t *testing.T) {
	l := New(t.TempDir(), io.Discard)
	if err := l.UntilPanic(t.Context(), func(ctx context.Context) error { return ctx.Err() }); err != nil {
		t.Errorf("without a panic: %v", err)
	}
	err := l.UntilPanic(t.Context(), func(ctx context.Context) error {
		writeConsole(t, l, layout.Nodes()[1].Name, recordedPanic(t))
		<-ctx.Done()
		return ctx.Err()
	})
	if !errors.Is(err, ErrEmulation) || !errors.Is(err, context.Canceled) {
		t.Errorf("err = %v, want the panic and the error of what was cancelled", err)
	}
}

func TestAPanicFailsARunThatDidNotNoticeIt(t *testing.T) {
	l := New(t.TempDir(), io.Discard)
	err := l.UntilPanic(t.Context(), func(context.Context) error {
		writeConsole(t, l, layout.Nodes()[1].Name, recordedPanic(t))
		return nil
	})
	if !errors.Is(err, ErrEmulation) {
		t.Errorf("err = %v, want the panic", err)
	}
}
