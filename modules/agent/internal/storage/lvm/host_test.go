package lvm_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm"
	"github.com/distort-io/distort/modules/api/identity"
)

// TestOnTheRunningHost runs the suites with the real lvm. DISTORT_RECORD names a file that gets the
// recordings of the cases.
func TestOnTheRunningHost(t *testing.T) { runSuites(t, realMachines(t)) }

// The kernel lists a mapping as a holder before it has a name, and after it has lost it.
func TestVolumesThatComeAndGoDoNotUseTheirDriveOnTheRunningHost(t *testing.T) {
	h := shell{t}
	reader, d := loopDrive(t)
	ctx, cancel := context.WithCancel(t.Context())
	var scanning sync.WaitGroup
	defer scanning.Wait()
	defer cancel()
	scanning.Go(func() {
		for ctx.Err() == nil {
			if uses, err := reader.Uses(d.Name); err != nil || len(uses) > 0 {
				t.Errorf("uses = %v, %v", uses, err)
				return
			}
		}
	})
	mapping := identity.VolumeGroup(serial) + "-vol--1"
	for range 20 {
		h.run("dmsetup", "create", "--noudevsync", "--table", "0 2048 linear "+d.Path+" 0", mapping)
		h.run("dmsetup", "remove", "--retry", "--noudevsync", mapping)
	}
}

// realMachines share a loop device, one after the other.
func realMachines(t *testing.T) func(*testing.T) *machine {
	reader, d := loopDrive(t)
	return func(t *testing.T) *machine { return realMachine(shell{t}, reader, d) }
}

// loopDrive makes a loop device. DISTORT_TEST_LVM is the size of its sectors.
func loopDrive(t *testing.T) (*inventory.Reader, inventory.Drive) {
	sector := os.Getenv("DISTORT_TEST_LVM")
	if sector == "" {
		t.Skip("set DISTORT_TEST_LVM to 512 or 4096; needs root, lvm2, thin_check, dm-thin-pool and a kernel of its own")
	}
	file := filepath.Join(t.TempDir(), "drive")
	h := shell{t}
	h.must(os.WriteFile(file, nil, 0o600))
	h.must(os.Truncate(file, driveSize))
	path := h.run("losetup", "--find", "--show", "--sector-size", sector, "--", file)
	t.Cleanup(func() { h.run("losetup", "--detach", path) })
	reader, err := inventory.New(inventory.Config{Roots: inventory.HostRoots(), NodeName: "host", BlockDevices: []string{path}})
	h.must(err)
	d, err := reader.Scan(t.Context()).Find(identity.LoopSerial("host", h.run("realpath", "--", file)))
	h.must(err)
	d.Serial = serial
	return reader, d
}

// shell runs programs for a test, which ends at an error.
type shell struct{ *testing.T }

func (h shell) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func (h shell) run(name string, args ...string) string {
	h.Helper()
	res, err := command.NewExec().Run(context.WithoutCancel(h.Context()), command.New(name, args...))
	h.must(err)
	return strings.TrimSpace(string(res.Stdout))
}

// scribble writes a MiB of data at each offset.
func (h shell) scribble(path string, from, to, step int64) {
	open, err := blockdev.Host{}.Writer(path)
	h.must(err)
	for data := bytes.Repeat([]byte{0xa5}, mib); from < to; from += step {
		h.must(open.Write(from, data))
	}
	h.must(open.Close())
}

// unmapAll removes the mappings of the drive's group, those on top first.
func (h shell) unmapAll() {
	var volumes []string
	mapped := h.run("dmsetup", "info", "--columns", "--noheadings", "--options", "name")
	for _, suffix := range []string{"-vol--", "-pool\n", "-pool-tpool", "-pool_t"} {
		for name := range strings.Lines(mapped + "\n") {
			if strings.HasPrefix(name, identity.VolumeGroup(serial)+suffix) {
				volumes = append(volumes, strings.TrimSpace(name))
			}
		}
	}
	if len(volumes) > 0 {
		h.run("dmsetup", append([]string{"remove", "--retry", "--noudevsync"}, volumes...)...)
	}
}

func realMachine(h shell, reader *inventory.Reader, d inventory.Drive) *machine {
	h.Cleanup(h.unmapAll)
	open, err := blockdev.Host{}.Writer(d.Path)
	h.must(err)
	h.must(errors.Join(open.Zero(h.Context(), 0, d.SizeBytes), open.Close()))
	if strings.Contains(h.Name(), "/cases/") {
		h.scribble(d.Path, 9*mib, 200*mib, 8*mib)
	}
	run := recorder{h, d.Path}
	prober := media.NewProber(run, reader, blockdev.Host{})
	tables, err := gpt.New(gpt.Config{Runner: run, Prober: prober, Kernel: reader, Blocks: blockdev.Host{}, Tables: ondisk.Host{}})
	h.must(err)
	mapper := recordedMapper{&devmapper.Host{Sys: "/sys", Dev: "/dev"}, run}
	return &machine{
		drive: d, tables: tables,
		config: lvm.Config{Runner: run, Mapper: mapper, Prober: prober, Tables: tables, Blocks: blockdev.Host{}, LockDir: h.TempDir()},
		write: func(v storage.Device) {
			run.note(recording{Event: "write", Volume: v.Name})
			h.scribble(v.Path, 0, v.SizeBytes, mib)
		},
		dirty: func(v storage.Device) (dirty int64) {
			for at := int64(0); at < v.SizeBytes; at += mib {
				zero, err := blockdev.Host{}.IsZero(h.Context(), v.Path, at, mib)
				if h.must(err); !zero {
					dirty += mib
				}
			}
			return dirty
		},
		open: func(v storage.Device) func() {
			f, err := os.Open(v.Path)
			h.must(err)
			run.note(recording{Event: "open", Volume: v.Name})
			return func() {
				run.note(recording{Event: "close"})
				h.must(f.Close())
			}
		},
		suspend: func(name string) {
			mapping := strings.Replace(strings.ReplaceAll(name, "-", "--"), "pool", "pool-tpool", 1)
			h.run("dmsetup", "suspend", identity.VolumeGroup(serial)+"-"+mapping)
		},
		reboot: func() {
			run.note(recording{Event: "reboot"})
			h.unmapAll()
		},
		foreign: func() { h.run("pvcreate", "--", d.Path) },
	}
}
