package counters

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
)

// loopMachine is a front on a loop device.
type loopMachine struct {
	t          *testing.T
	host       *devmapper.Host
	file, loop string
}

func TestOnTheRunningHost(t *testing.T) {
	if os.Getenv("DISTORT_TEST_DEVMAPPER") == "" {
		t.Skip("set DISTORT_TEST_DEVMAPPER=1; needs root, dmsetup, the modules loop and dm-mod, and a kernel of its own")
	}
	testClearing(t, func(t *testing.T) replica {
		m := &loopMachine{t: t, host: &devmapper.Host{Sys: "/sys", Dev: "/dev"}, file: filepath.Join(t.TempDir(), "drive")}
		must(t, os.WriteFile(m.file, make([]byte, 4*mib), 0o600))
		m.loop = m.run("losetup", "--find", "--show", "--", m.file)
		t.Cleanup(func() { m.run("losetup", "--detach", m.loop) })
		t.Cleanup(func() { must(t, m.host.Remove(context.WithoutCancel(t.Context()), frontOf(testVolume))) })
		return replica{machine: m, t: t, counters: &Counters{Mapper: m.host}, device: m.loop}
	})
}

func (m *loopMachine) run(name string, args ...string) string {
	m.t.Helper()
	result, err := command.NewExec().Run(context.WithoutCancel(m.t.Context()), command.New(name, args...))
	must(m.t, err)
	return strings.TrimSpace(string(result.Stdout))
}

func (m *loopMachine) front() string {
	front, exists, err := m.host.Find(frontOf(testVolume))
	must(m.t, err)
	if !exists {
		m.t.Fatal("the volume has no front")
	}
	return front.Path
}

func (m *loopMachine) write(offset int64) {
	f, err := os.OpenFile(m.front(), os.O_WRONLY|os.O_SYNC, 0)
	must(m.t, err)
	_, err = f.WriteAt(make([]byte, block), offset)
	must(m.t, err)
	must(m.t, f.Close())
}

func (m *loopMachine) discard(offset int64) {
	m.run("blkdiscard", "--force", "--offset", strconv.FormatInt(offset, 10), "--length", strconv.Itoa(block), m.front())
}

func (m *loopMachine) expand() {
	must(m.t, os.Truncate(m.file, 8*mib))
	m.run("losetup", "--set-capacity", m.loop)
}

// clearRegions sends the messages of dmstats clear --allprograms.
func (m *loopMachine) clearRegions() {
	name := frontOf(testVolume)
	for line := range strings.Lines(m.run("dmsetup", "message", name, "0", "@stats_list")) {
		id, _, _ := strings.Cut(line, ":")
		m.run("dmsetup", "message", name, "0", "@stats_clear", id)
	}
}

func (m *loopMachine) stopStatistics() {
	must(m.t, os.WriteFile(filepath.Join("/sys/block", filepath.Base(m.front()), "queue", "iostats"), []byte("0"), 0o600))
}
