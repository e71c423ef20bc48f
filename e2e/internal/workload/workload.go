// Package workload uses a volume as applications do, and checks all that it reads. It runs in a pod,
// and package ledger reads its output.
//
// Guests are emulated, so it does little of each kind of I/O, and starts fio and SQLite only once.
package workload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// errCorrupt is a read that succeeds with the wrong data. No fault explains it.
var errCorrupt = errors.New("wrong data")

// part runs until its first error, and calls done after each step.
type part func(ctx context.Context, done func()) error

// onlyMisaligned is the argument for one request from each buffer that is not aligned, and no other I/O.
const onlyMisaligned = "--misaligned"

// These come with the pod's name among those that share a directory. With onlyTurns it does only what needs locks.
// With shared it also does all else, in a subdirectory of that name.
const onlyTurns, shared = "--turns=", "--shared="

// fromOffset comes with the MiB at which a pod's range of a device begins.
const fromOffset = "--offset="

// Main takes a directory or a device, and the number of the pod. It runs until its first error, prints that, and
// returns the exit code. With onlyMisaligned before the path it ends by itself, and prints "ok".
func Main(args []string, out io.Writer) int {
	word, err := "error", run(args, out)
	if err == nil {
		fmt.Fprintln(out, "ok")
		return 0
	}
	if errors.Is(err, errCorrupt) {
		word = "corrupt"
	}
	fmt.Fprintln(out, word, strings.Join(strings.Fields(err.Error()), " "))
	return 1
}

func run(args []string, out io.Writer) error {
	parts := map[string]part{}
	if len(args) == 3 && strings.HasPrefix(args[0], shared) {
		s := sharer{dir: args[1], name: strings.TrimPrefix(args[0], shared), out: out}
		parts, args = s.parts(), []string{filepath.Join(s.dir, s.name), args[2]}
		if err := os.MkdirAll(args[0], 0o755); err != nil {
			return err
		}
	}
	var firstMiB int64
	if len(args) == 3 && strings.HasPrefix(args[0], fromOffset) {
		mib, err := strconv.ParseUint(strings.TrimPrefix(args[0], fromOffset), 10, 32)
		if err != nil {
			return err
		}
		firstMiB, args = int64(mib), args[1:]
	}
	if len(args) != 2 {
		return errors.New("usage: workload [" + shared + "NAME|" + fromOffset + "MIB] DIRECTORY|DEVICE POD, or workload " + onlyMisaligned + "|" + onlyTurns + "NAME DIRECTORY|DEVICE")
	}
	if name, found := strings.CutPrefix(args[0], onlyTurns); found {
		return inRounds(sharer{dir: args[1], name: name, out: out}.parts(), out)
	}
	if args[0] == onlyMisaligned {
		v, err := newVolume(args[1], 0, out)
		if err != nil {
			return err
		}
		return v.tryAllBuffers()
	}
	pod, err := strconv.Atoi(args[1])
	if err != nil {
		return err
	}
	v, err := newVolume(args[0], pod, out)
	if err != nil {
		return err
	}
	v.firstMiB = firstMiB
	maps.Copy(parts, map[string]part{
		"ledger": v.keepLedger, "cold reads": v.readCold, "reads of changed data": v.readChanged, "fio": v.fio, "misaligned buffers": v.useMisaligned,
	})
	if v.raw {
		parts["discards"] = v.discardBlocks
	} else {
		parts["files"] = v.useFiles
	}
	return inRounds(parts, out)
}

// inRounds runs the parts beside each other. A round ends when each has made a step, and is printed with its duration.
// It returns the first error without waiting for the other parts, which may hang.
func inRounds(parts map[string]part, out io.Writer) error {
	steps, failed := make(chan string), make(chan error)
	for name, p := range parts {
		go func() { failed <- fmt.Errorf("%s: %w", name, p(context.Background(), func() { steps <- name })) }()
	}
	for {
		began := time.Now()
		for stepped := map[string]bool{}; len(stepped) < len(parts); {
			select {
			case err := <-failed:
				return err
			case name := <-steps:
				stepped[name] = true
			}
		}
		fmt.Fprintln(out, "round", time.Since(began).Milliseconds())
	}
}

// every repeats a step until it fails. It rests longer after a slow step, or a busy host would have no time left for DISTORT.
func every(pace time.Duration, done func(), step func(n int) error) error {
	for n := 0; ; n++ {
		began := time.Now()
		if err := step(n); err != nil {
			return err
		}
		done()
		<-time.After(max(pace, min(5*time.Since(began), 5*time.Second)))
	}
}

// child is a program that ends with this one.
func child(ctx context.Context, stderr io.Writer, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stderr, cmd.SysProcAttr = stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}
