package guard_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper/devmappertest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray/mdarraytest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

const (
	uid       = "aaaaaaaa-0000-4000-8000-00000000000a"
	queueName = "distort-queue-" + uid + "-1"
	size      = 4 << 20
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// volume is a queue with its guard.
type volume struct {
	guard.Layer
	t *testing.T
}

// setQueue gives the queue a table, and returns what the layers below a guard would report.
func (v volume) setQueue(table devmapper.Table) *layer.State {
	v.t.Helper()
	must(v.t, v.Mapper.Load(queueName, table))
	found, err := v.Mapper.List(queueName)
	must(v.t, err)
	st := &layer.State{Blocks: []initiator.Block{{Name: found[0].Node(), Number: found[0].Number}}}
	st.Device = st.Over(found[0])
	return st
}

// life is what the fakes and the kernel have in common. It calls use with the pod's device, and again after the volume has died.
func life(t *testing.T, host guard.Host, backing blockdev.Number, use, useDead func(initiator.Device)) {
	ctx := t.Context()
	v := volume{t: t, Layer: guard.Layer{
		Host: host, Volume: layer.Volume{ID: "test", UID: uid},
		Wanted: func(*layer.State) (bool, error) { return true, nil },
		Job:    func(ctx context.Context, work func(context.Context) error) error { return work(ctx) },
	}}
	must(t, v.Mapper.Create(queueName))
	queue := devmapper.Table{Target: devmapper.Multipath, Backing: backing, Size: size / 2}
	st := v.setQueue(queue)
	must(t, v.Up(ctx, st))
	top := st.Device
	if st = v.setQueue(queue); top.Number == st.Device.Number || top.Size != size/2 {
		t.Fatalf("pods get %+v, and the queue is %+v", top, st.Device)
	}
	must(t, v.Up(ctx, st))
	if st.Device.Number != top.Number {
		t.Fatalf("a second stage gives %+v, and the first %+v", st.Device, top)
	}

	queue.Size = size
	st = v.setQueue(queue)
	st.Guarded = true
	must(t, v.Expand(ctx, st, size))
	st = v.setQueue(queue)
	must(t, v.Observe(st))
	if st.Device.Number != top.Number || st.Device.Size != size || !st.Guarded {
		t.Fatalf("after the expansion pods have %+v, and before it %+v", st.Device, top)
	}
	use(top)

	v.setQueue(devmapper.Table{Target: devmapper.Dead, Size: size})
	useDead(top)
	must(t, v.Down(ctx))
	must(t, v.Release(func(node string) bool { return node == top.Name }))
	if left, err := v.Mapper.List(guard.Prefix); err != nil || len(left) != 2 {
		t.Errorf("top and fork must stay while a pod has the device: %+v, %v", left, err)
	}
	useDead(top)
	must(t, errors.Join(v.Down(ctx), v.Release(func(string) bool { return false }), v.Mapper.Remove(queueName)))
}

func TestInMemory(t *testing.T) {
	mapper, arrays := &devmappertest.Mapper{}, &mdarraytest.Arrays{}
	life(t, guard.Host{Mapper: mapper, Arrays: arrays}, blockdev.Number{Major: 7}, func(initiator.Device) {}, func(initiator.Device) {})
	if left, err := mapper.List(""); err != nil || len(left)+len(arrays.All()) > 0 {
		t.Errorf("left are %+v and %+v: %v", left, arrays.All(), err)
	}
}

func TestOnTheRunningHost(t *testing.T) {
	if os.Getenv("DISTORT_TEST_DEVMAPPER") == "" {
		t.Skip("needs root, dm-multipath, raid0 and DISTORT_TEST_DEVMAPPER=1; the lab's suite conformance runs this test")
	}
	image := filepath.Join(t.TempDir(), "image")
	must(t, os.WriteFile(image, make([]byte, size), 0o600))
	run(t, "echo 8,1000 | sfdisk --quiet "+image)
	path := run(t, "losetup -f --show "+image)
	t.Cleanup(func() { must(t, exec.Command("losetup", "-d", path).Run()) })
	backing, err := filesystem.LinuxDevices{}.Number(path)
	must(t, err)

	mapper := &devmapper.Linux{Sys: "/sys", Dev: "/dev"}
	needed, err := guard.Needed(mapper)
	must(t, err)
	t.Logf("Linux %s needs a guard: %t", run(t, "uname -r"), needed)
	life(t, guard.Host{Mapper: mapper, Arrays: mdarray.Linux{Sys: "/sys", Dev: "/dev"}}, backing,
		func(d initiator.Device) { mustServe(t, d, image) }, func(d initiator.Device) { mustFailFlush(t, d) })
	startAndStopArrays(t, mapper, backing)
	run(t, "udevadm settle")
	if left := run(t, "dmsetup ls | grep distort-guard-; ls /sys/block | grep ^md9; true"); left != "" {
		t.Errorf("left are %s", left)
	}
}

// startAndStopArrays repeats the removal of an array, which races with udev and with the kernel's own worker.
func startAndStopArrays(t *testing.T, mapper devmapper.Mapper, backing blockdev.Number) {
	const rounds = 100
	must(t, mapper.Create(queueName))
	must(t, mapper.Load(queueName, devmapper.Table{Target: devmapper.Linear, Backing: backing, Size: size}))
	found, err := mapper.List(queueName)
	must(t, err)
	arrays, member := mdarray.Linux{Sys: "/sys", Dev: "/dev"}, found[0].Number
	for range rounds {
		_, err := arrays.Start(t.Context(), member, size)
		must(t, err)
		must(t, arrays.Stop(t.Context(), member))
	}
	run(t, "udevadm settle")
	must(t, mapper.Remove(queueName))
}

func run(t *testing.T, script string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

// mustServe checks that a guard refuses a buffer that is not aligned, and passes writes and discards on.
func mustServe(t *testing.T, d initiator.Device, image string) {
	const length = 4096
	if partitions := run(t, "grep 'md9.*p[0-9]' /proc/partitions; true"); partitions != "" {
		t.Errorf("the kernel has read the volume's partition table: %s", partitions)
	}
	device, err := os.OpenFile(d.Path, os.O_RDWR|unix.O_DIRECT, 0)
	must(t, err)
	defer device.Close()
	pages, err := unix.Mmap(-1, 0, 2*length, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	must(t, err)
	if _, err := device.WriteAt(pages[1:1+length], 0); !errors.Is(err, unix.EINVAL) {
		t.Fatalf("a write from a buffer that is not aligned: %v", err)
	}
	copy(pages, "last")
	_, err = device.WriteAt(pages[:length], size-length)
	must(t, errors.Join(err, device.Sync()))
	if content, err := os.ReadFile(image); err != nil || string(content[size-length:][:4]) != "last" {
		t.Errorf("the last block has not arrived: %v", err)
	}
	if _, err := device.WriteAt(pages[:length], size); !errors.Is(err, unix.ENOSPC) {
		t.Errorf("a write after the end: %v", err)
	}
	run(t, "blkdiscard -f "+d.Path+" 2>/dev/null")
	var stat unix.Stat_t
	must(t, unix.Stat(image, &stat))
	if stat.Blocks*512 > size/2 {
		t.Errorf("the image has %d blocks after a discard", stat.Blocks)
	}
}

// mustFailFlush would not hold for an array alone.
func mustFailFlush(t *testing.T, d initiator.Device) {
	device, err := os.OpenFile(d.Path, os.O_RDWR, 0)
	must(t, err)
	defer device.Close()
	if err := device.Sync(); !errors.Is(err, unix.EIO) {
		t.Errorf("the flush of a dead volume: %v", err)
	}
}
