package loop_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop"
	"github.com/distort-io/distort/modules/csi/internal/node/host/loop/looptest"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/raw"
)

const owner = "aaaaaaaa-0000-4000-8000-00000000000a"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// life is what the fake and the kernel have in common; use runs while the device exists.
func life(t *testing.T, loops raw.Loops, backing blockdev.Number, use func(loop.Device)) {
	t.Helper()
	d, err := loops.Attach(owner, backing)
	must(t, err)
	if found, err := loops.List(owner); err != nil || !slices.Equal(found, []loop.Device{d}) || d.Backing != backing || d.Detaching {
		t.Errorf("listed %+v, %v; want %+v over %s", found, err, d, backing)
	}
	if found, err := loops.List("another"); err != nil || len(found) > 0 {
		t.Errorf("another owner has %+v, %v", found, err)
	}
	use(d)
	must(t, loops.Detach(d))
	// udev may have it open for a moment.
	if found, err := loops.List(owner); err != nil || slices.Contains(found, d) {
		t.Errorf("after Detach: %+v, %v", found, err)
	}
}

func TestInMemory(t *testing.T) {
	life(t, &looptest.Host{}, blockdev.Number{Major: 259, Minor: 1}, func(loop.Device) {})
}

func TestOnTheRunningHost(t *testing.T) {
	const size, block = 8 << 20, 4096
	image := filepath.Join(t.TempDir(), "image")
	content := bytes.Repeat([]byte("x"), block)
	must(t, os.WriteFile(image, content, 0o600))
	must(t, os.Truncate(image, size))
	out, err := exec.Command("losetup", "-f", "--show", "--sector-size", "4096", "--", image).Output()
	if err != nil {
		t.Skipf("no loop device here (%v); the lab's suite conformance runs this test", err)
	}
	disk := strings.TrimSpace(string(out))
	defer func() { must(t, exec.Command("losetup", "-d", disk).Run()) }()
	backing, err := filesystem.LinuxDevices{}.Number(disk)
	must(t, err)

	loops := loop.Linux{Sys: "/sys", Dev: "/dev"}
	life(t, loops, backing, func(d loop.Device) {
		f, err := os.OpenFile(d.Path, os.O_RDWR, 0)
		must(t, err)
		defer f.Close()
		got := make([]byte, block)
		if _, err := f.ReadAt(got, 0); err != nil || !bytes.Equal(got, content) {
			t.Errorf("read %q, %v", got[:8], err)
		}
		if _, err := f.WriteAt(got, block); !errors.Is(err, unix.EPERM) {
			t.Errorf("a write: %v, want EPERM", err)
		}
		if n, err := unix.IoctlGetUint32(int(f.Fd()), unix.BLKSSZGET); err != nil || n != block {
			t.Errorf("block size %d, %v; want %d", n, err, block)
		}
		// Other users of the backing device still write.
		changed := bytes.Repeat([]byte("y"), block)
		must(t, os.WriteFile(disk, changed, 0))

		must(t, os.Truncate(image, 2*size))
		must(t, exec.Command("losetup", "-c", disk).Run())
		must(t, loops.Refresh(d))
		if _, err := f.ReadAt(got, 0); err != nil || !bytes.Equal(got, changed) {
			t.Errorf("after Refresh read %q, %v", got[:8], err)
		}
		if end, err := f.Seek(0, io.SeekEnd); err != nil || end != 2*size {
			t.Errorf("%d bytes after Refresh, %v; want %d", end, err, 2*size)
		}
	})
}
