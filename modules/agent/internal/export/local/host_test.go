package local_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/agent/internal/export/placeholder"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
)

// file is a local device that is open for direct I/O.
type file struct{ *os.File }

func (f file) Send(data string) error {
	block, err := unix.Mmap(-1, 0, os.Getpagesize(), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return err
	}
	copy(block, data)
	_, err = f.WriteAt(block, int64(size-len(block)))
	return errors.Join(err, unix.Munmap(block))
}

func (f file) Flush() error { return f.Sync() }

// onLoops takes loop devices for drives.
type onLoops struct{ *devmapper.Host }

func (onLoops) TimesOut(string) bool { return true }

func realMachine(t *testing.T) machine {
	run := func(name string, args ...string) string {
		result, err := command.NewExec().Run(context.WithoutCancel(t.Context()), command.New(name, args...))
		must(t, err)
		return strings.TrimSpace(string(result.Stdout))
	}
	files := map[string]string{}
	newLoop := func() string {
		path := filepath.Join(t.TempDir(), "drive")
		must(t, os.WriteFile(path, make([]byte, size), 0o600))
		loop := run("losetup", "--find", "--show", "--", path)
		t.Cleanup(func() { run("losetup", "--detach", loop) })
		files[loop] = path
		return loop
	}
	host := &devmapper.Host{Sys: "/sys", Dev: "/dev"}
	return machine{
		t: t, mapper: onLoops{host}, scratch: &placeholder.Loops{Sys: "/sys", Dev: "/dev"}, device: newLoop(), other: newLoop(),
		double: func(loop string) {
			must(t, os.Truncate(files[loop], 2*size))
			run("losetup", "--set-capacity", loop)
		},
		open: func() user {
			d, _, err := host.Find(name)
			must(t, err)
			f, err := os.OpenFile(d.Path, os.O_RDWR|unix.O_DIRECT, 0)
			must(t, err)
			return file{f}
		},
	}
}

func TestOnTheRunningHost(t *testing.T) {
	if os.Getenv("DISTORT_TEST_DEVMAPPER") == "" {
		t.Skip("set DISTORT_TEST_DEVMAPPER=1; needs root, the modules loop, dm-multipath and dm-round-robin, and a kernel of its own")
	}
	for name, test := range suite {
		t.Run(name, func(t *testing.T) { test(t, realMachine(t)) })
	}
	t.Run("no ioctl reaches the device below", func(t *testing.T) {
		m := realMachine(t)
		u := m.offer(local.Grant{HostNQN: first, Device: m.device})
		if _, err := unix.IoctlLoopGetStatus64(int(u.(file).Fd())); !errors.Is(err, unix.ENOTTY) {
			t.Errorf("the ioctl has ended with %v", err)
		}
		must(t, m.devices().Revoke(t.Context(), volume, first))
		m.closeAndAwaitRemoval(u)
	})
}
