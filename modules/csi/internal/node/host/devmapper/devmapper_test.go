package devmapper_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper/devmappertest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
)

const (
	name = "distort-test"
	size = 2 << 20
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// life is what the fake and the kernel have in common. failPath makes the device's paths fail, and
// released is called when it has working ones again.
func life(t *testing.T, m devmapper.Mapper, first, second blockdev.Number, failPath func(devmapper.Device), released func()) {
	want := func(table devmapper.Table, queueing bool, failedPaths int) devmapper.Device {
		t.Helper()
		all, err := m.List(name)
		if err != nil || len(all) != 1 || all[0].Table != table || all[0].Queueing != queueing || all[0].FailedPaths != failedPaths {
			t.Fatalf("listed %+v, %v; want %+v, queueing %t, %d failed paths", all, err, table, queueing, failedPaths)
		}
		if surveyed, err := m.Survey(name); err != nil || !slices.Equal(surveyed, all) {
			t.Fatalf("surveyed %+v, %v; listed %+v", surveyed, err, all)
		}
		return all[0]
	}
	load := func(table devmapper.Table) devmapper.Device {
		t.Helper()
		must(t, m.Load(name, table))
		return want(table, table.Target == devmapper.Multipath || table.Target == devmapper.Gate, 0)
	}
	park := func(d devmapper.Device) {
		t.Helper()
		must(t, m.Park(name))
		if d = want(d.Table, true, devmapper.Paths); !d.Parked || d.Suspended {
			t.Fatalf("parked: %+v", d)
		}
	}
	must(t, m.Create(name))
	want(devmapper.Table{}, false, 0)
	if err := m.Create(name); !errors.Is(err, unix.EBUSY) {
		t.Errorf("created twice: %v", err)
	}
	load(devmapper.Table{Target: devmapper.Linear, Backing: first, Size: size / 2})
	d := load(devmapper.Table{Target: devmapper.Multipath, Backing: first, Size: size})
	failPath(d)
	want(d.Table, true, devmapper.Paths)
	park(d)
	if err := m.Load(name, devmapper.Table{Target: devmapper.Linear, Backing: first, Size: size}); !errors.Is(err, unix.EINVAL) {
		t.Errorf("a linear table in place of multipath: %v", err)
	}
	d = load(devmapper.Table{Target: devmapper.Multipath, Backing: second, Size: size})
	released()
	must(t, m.Suspend(name))
	if was, err := m.Resume(name); !was || err != nil {
		t.Errorf("it was not suspended: %v", err)
	}
	failPath(d)
	must(t, m.Suspend(name))
	if !want(d.Table, true, devmapper.Paths).Parked {
		t.Error("a device without a path was suspended, and is not parked")
	}
	if was, err := m.Resume(name); was || err != nil {
		t.Errorf("a parked device counts as suspended: %v", err)
	}
	want(d.Table, true, devmapper.Paths)
	park(d)
	must(t, m.Reinstate(d))
	released()
	must(t, m.Park(name)) // it has paths, and stays as it is
	must(t, m.SetQueueing(name, false))
	want(d.Table, false, 0)
	d = load(devmapper.Table{Target: devmapper.Multipath, Backing: second, Local: first, Size: size})
	must(t, m.FailLocal(d))
	if now := want(d.Table, true, 0); !d.UsesLocal() || now.UsesLocal() {
		t.Errorf("before and after the local path has failed: %+v and %+v", d, now)
	}
	must(t, m.Hold(load(d.Table)))
	if now := want(d.Table, true, devmapper.Paths); now.UsesLocal() {
		t.Errorf("it is held, and has a path: %+v", now)
	}
	must(t, m.Reinstate(d))
	if now := want(d.Table, true, 0); now.UsesLocal() {
		t.Errorf("the local path is back without a load: %+v", now)
	}
	for _, size := range []int64{size / 2, size} {
		d = load(devmapper.Table{Target: devmapper.Gate, Backing: second, Size: size})
		if _, err := m.ClearWrites(d, 0); !errors.Is(err, devmapper.ErrNotCounted) {
			t.Errorf("cleared the counters of %d bytes before they exist: %v", size, err)
		}
		must(t, errors.Join(m.CountWrites(d), m.CountWrites(d)))
		mustHaveCounted(t, m, load(d.Table), make([]uint64, size>>20)...)
	}
	must(t, m.Hold(d))
	want(d.Table, true, 1)
	load(devmapper.Table{Target: devmapper.Dead, Size: size})
	must(t, errors.Join(m.Remove(name), m.Remove(name)))
	if all, err := m.List(name); err != nil || len(all) > 0 {
		t.Errorf("left are %+v, %v", all, err)
	}
}

func mustLack(t *testing.T, m devmapper.Mapper, d devmapper.Device, bytes int64) {
	t.Helper()
	if w, err := m.Writes(d); err != nil || w.Uncounted != bytes {
		t.Errorf("the counters lack %d bytes, want %d: %v", w.Uncounted, bytes, err)
	}
}

func mustHaveCounted(t *testing.T, m devmapper.Mapper, d devmapper.Device, want ...uint64) {
	t.Helper()
	if w, err := m.Writes(d); err != nil || w.Area != 1<<20 || !slices.Equal(w.Counts, want) {
		t.Errorf("the writes are %+v, %v; want %v", w, err, want)
	}
}

func TestInMemory(t *testing.T) {
	m := &devmappertest.Mapper{}
	life(t, m, blockdev.Number{Major: 7}, blockdev.Number{Major: 7, Minor: 1}, func(devmapper.Device) { must(t, m.FailPaths(name, devmapper.Paths)) }, func() {})
}

func TestOnTheRunningHost(t *testing.T) {
	if os.Getenv("DISTORT_TEST_DEVMAPPER") == "" {
		t.Skip("needs root, dm-multipath and DISTORT_TEST_DEVMAPPER=1; the lab's suite conformance runs this test")
	}
	first, firstImage := loopDevice(t)
	second, secondImage := loopDevice(t)
	written := make(chan error, 1)
	m := &devmapper.Linux{Sys: "/sys", Dev: "/dev"}
	life(t, m, first, second, func(d devmapper.Device) {
		must(t, exec.Command("dmsetup", "message", name, "0", "fail_path", d.Backing.String()).Run())
		dd := exec.Command("dd", "of="+d.Path, "bs=4096", "conv=sync,fsync", "oflag=direct")
		dd.Stdin = strings.NewReader("queued")
		must(t, dd.Start())
		go func() { written <- dd.Wait() }()
		must(t, exec.Command("sh", "-c", "until grep -q '[1-9]' /sys/block/"+d.Node()+"/inflight; do :; done").Run())
	}, func() { must(t, <-written) })
	for image, want := range map[string]bool{firstImage: false, secondImage: true} {
		if content, err := os.ReadFile(image); err != nil || bytes.HasPrefix(content, []byte("queued")) != want {
			t.Errorf("%s has the queued write: %t, %v", image, !want, err)
		}
	}
	withIO(t, m, first)
	whenDead(t, m)
	amongMany(t, m, first)
}

// amongMany counts the system calls beside devices that another process has created.
func amongMany(t *testing.T, m devmapper.Mapper, backing blockdev.Number) {
	const many = 20
	other := &devmapper.Linux{Dev: "/dev"}
	for i := range many {
		name := fmt.Sprintf("many-%02d", i)
		must(t, errors.Join(other.Create(name), other.Load(name, devmapper.Table{Target: devmapper.Gate, Backing: backing, Size: size})))
		defer func() { must(t, other.Remove(name)) }()
	}
	survey := func() {
		if all, err := m.Survey("many-"); err != nil || len(all) != many {
			t.Errorf("surveyed %d devices: %v", len(all), err)
		}
	}
	lookUp := func() {
		if all, err := m.List("many-07"); err != nil || len(all) != 1 {
			t.Errorf("listed %+v, %v", all, err)
		}
	}
	survey()
	if round, one := devmapper.Count(survey), devmapper.Count(lookUp); round != 1 || one != 2 {
		t.Errorf("a round takes %d requests, and a lookup %d", round, one)
	}
}

// withIO checks what only a device that carries I/O can show.
func withIO(t *testing.T, m devmapper.Mapper, backing blockdev.Number) {
	must(t, errors.Join(m.Create(name), m.Load(name, devmapper.Table{Target: devmapper.Gate, Backing: backing, Size: size})))
	defer func() { must(t, m.Remove(name)) }()
	all, err := m.List(name)
	must(t, err)
	d := all[0]
	must(t, m.CountWrites(d))
	f, err := os.OpenFile(d.Path, os.O_WRONLY, 0)
	must(t, err)
	defer f.Close()
	_, err = f.WriteAt(make([]byte, 4096), 1<<20)
	must(t, errors.Join(err, f.Sync()))
	mustHaveCounted(t, m, d, 0, 1)
	if n, err := m.WritesInFlight(d.Number); err != nil || n != 0 {
		t.Errorf("%d writes are in flight: %v", n, err)
	}
	if a, err := m.Activity(d.Number); err != nil || a.BytesWritten != 4096 || a.Writes == 0 {
		t.Errorf("the activity is %+v, %v", a, err)
	}
	mustLack(t, m, d, 0)
	uncounted, err := m.ClearWrites(d, 0)
	must(t, errors.Join(err, exec.Command("blkdiscard", "-f", "-l", "65536", d.Path).Run()))
	mustHaveCounted(t, m, d, 1, 0)
	mustLack(t, m, d, uncounted)
	_, err = f.WriteAt(make([]byte, 8192), 1<<20-4096) // this write is in both areas
	must(t, errors.Join(err, f.Sync()))
	mustLack(t, m, d, uncounted)
	must(t, exec.Command("dmsetup", "message", name, "0", "@stats_clear", "0").Run())
	mustLack(t, m, d, uncounted+65536+8192)

	// A failover clears the counters while a write waits. That write belongs to the new counts.
	must(t, m.Hold(d))
	written := make(chan error, 1)
	go func() {
		written <- exec.Command("dd", "if=/dev/zero", "of="+d.Path, "bs=4096", "count=1", "oflag=direct").Run()
	}()
	for inFlight := int64(0); inFlight == 0; <-time.After(10 * time.Millisecond) {
		inFlight, err = m.WritesInFlight(d.Number)
		must(t, err)
	}
	uncounted, err = m.ClearWrites(d, uncounted+65536+8192)
	must(t, errors.Join(err, m.Reinstate(d), <-written))
	mustLack(t, m, d, uncounted)

	ctx, changed := context.WithCancel(t.Context())
	defer changed()
	var failing sync.WaitGroup
	failing.Go(func() {
		for ctx.Err() == nil && m.Hold(d) == nil && m.Reinstate(d) == nil {
			<-time.After(10 * time.Millisecond)
		}
	})
	must(t, m.Watch(ctx, changed))
	failing.Wait()
}

// whenDead ends a device that has sectors of 4 KiB while a flush waits in it.
func whenDead(t *testing.T, m *devmapper.Linux) {
	const sectorSize = 4096
	must(t, m.Create(name))
	must(t, loop.Linux{Sys: m.Sys, Dev: m.Dev}.WithScratch(sectorSize, size, func(backing blockdev.Number) error {
		return m.Load(name, devmapper.Table{Target: devmapper.Gate, Backing: backing, Size: size})
	}))
	all, err := m.List(name)
	must(t, err)
	d := all[0]
	f, err := os.OpenFile(d.Path, os.O_RDWR|os.O_SYNC, 0)
	must(t, errors.Join(err, m.Hold(d)))
	flushed := make(chan error, 1)
	go func() { flushed <- f.Sync() }()
	for inFlight := int64(0); inFlight == 0; <-time.After(10 * time.Millisecond) {
		inFlight, err = m.WritesInFlight(d.Number)
		must(t, err)
	}

	dead := devmapper.Table{Target: devmapper.Dead, Size: size}
	must(t, m.Load(name, dead))
	results := map[string]error{"the flush that waited": <-flushed, "a later flush": f.Sync()}
	must(t, m.Load(name, dead))
	results["a flush after another load"] = f.Sync()
	_, results["a read"] = f.ReadAt(make([]byte, sectorSize), 0)
	_, results["a write"] = f.WriteAt(make([]byte, sectorSize), 0)
	for what, err := range results {
		if !errors.Is(err, unix.EIO) {
			t.Errorf("%s ends with %v, want EIO", what, err)
		}
	}
	if has, err := blockdev.SectorSize(m.Sys, d.Number); err != nil || has != sectorSize {
		t.Errorf("the dead device has sectors of %d bytes: %v", has, err)
	}

	must(t, errors.Join(f.Close(), m.Remove(name)))
	for left := 1; left > 0; <-time.After(10 * time.Millisecond) {
		ends, err := m.Names("distort-dead-end-")
		must(t, err)
		left = len(ends)
	}
}

func loopDevice(t *testing.T) (blockdev.Number, string) {
	image := filepath.Join(t.TempDir(), "image")
	must(t, os.WriteFile(image, make([]byte, size), 0o600))
	out, err := exec.Command("losetup", "-f", "--show", "--", image).Output()
	must(t, err)
	path := strings.TrimSpace(string(out))
	t.Cleanup(func() { must(t, exec.Command("losetup", "-d", path).Run()) })
	number, err := filesystem.LinuxDevices{}.Number(path)
	must(t, err)
	return number, image
}
