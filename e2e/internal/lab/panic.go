package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

var (
	// ErrPanicked: the kernel of a guest has died of what it was made to do.
	ErrPanicked = errors.New("the kernel of a guest has panicked")
	// ErrEmulation: the kernel of a guest has died in a state that only a fault of the
	// emulator brings about.
	ErrEmulation = errors.New("the emulator has corrupted the flags of a guest's CPU")
)

const (
	// panicked is on the console after a panic, below the registers (kernel/panic.c).
	panicked = "Kernel panic - not syncing"
	// reservedFlags are bits 3, 5, 15 and 22 to 31 of EFLAGS. No instruction of an x86 sets them.
	reservedFlags = 0xffc08028
	// consolePoll is how often consoles are read for a panic.
	consolePoll = 2 * time.Second
)

var flagsRegister = regexp.MustCompile(`EFLAGS: ([0-9a-f]{8})`)

// Panicked returns ErrPanicked or ErrEmulation for each guest whose console says so,
// and keeps that console among the logs.
func (l *Lab) Panicked() error {
	var found []error
	for _, node := range l.Nodes() {
		console, err := os.ReadFile(l.Console(node.Name))
		if err != nil || !bytes.Contains(console, []byte(panicked)) {
			continue
		}
		why := ErrPanicked
		if hasReservedFlags(console) {
			why = ErrEmulation
		}
		kept := filepath.Join(l.LogDir(), node.Name+"-panic.log")
		found = append(found, fmt.Errorf("%w: %s (console: %s)", why, node.Name, kept), os.WriteFile(kept, console, 0o644))
	}
	return errors.Join(found...)
}

func hasReservedFlags(console []byte) bool {
	return slices.ContainsFunc(flagsRegister.FindAllSubmatch(console, -1), func(match [][]byte) bool {
		flags, err := strconv.ParseUint(string(match[1]), 16, 32)
		return err == nil && flags&reservedFlags != 0
	})
}

// UntilPanic calls do, and cancels it when the kernel of a guest panics: every later wait
// for that guest would last until its timeout. A panic is an error even if do succeeds.
func (l *Lab) UntilPanic(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var watcher wait.Group
	watcher.Start(func() {
		wait.UntilWithContext(ctx, func(context.Context) {
			if l.Panicked() != nil {
				cancel()
			}
		}, consolePoll)
	})
	err := do(ctx)
	cancel()
	watcher.Wait()
	return errors.Join(err, l.Panicked())
}
