package placeholder_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/export/placeholder"
)

// newLoops returns those of a process that has just started.
func newLoops(t *testing.T) *placeholder.Loops {
	t.Helper()
	if err := unix.Access("/dev/loop-control", unix.W_OK); err != nil {
		t.Skipf("needs loop devices: %v", err)
	}
	return &placeholder.Loops{Sys: "/sys", Dev: "/dev"}
}

func TestAPlaceholderHasItsGeometryAndTakesNoWrite(t *testing.T) {
	const size, blockSize = 2 << 40, 4096
	loops, name := newLoops(t), fmt.Sprint("test-", os.Getpid())
	path, err := loops.Ensure(name, size, blockSize)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for range 2 {
			if err := loops.Remove(name); err != nil {
				t.Error(err)
			}
		}
	})
	for process, l := range map[string]*placeholder.Loops{"the same": loops, "the next": newLoops(t)} {
		if again, err := l.Ensure(name, size, blockSize); err != nil || again != path {
			t.Errorf("%s process asked again: %s, %v; want %s", process, again, err, path)
		}
	}
	device, err := os.OpenFile(path, os.O_RDWR|os.O_SYNC, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer device.Close()
	if got, err := unix.IoctlGetInt(int(device.Fd()), unix.BLKSSZGET); err != nil || got != blockSize {
		t.Errorf("block size %d, %v", got, err)
	}
	if got, err := device.Seek(0, io.SeekEnd); err != nil || got != size {
		t.Errorf("size %d, %v", got, err)
	}
	if _, err := device.WriteAt(make([]byte, blockSize), 0); err == nil {
		t.Error("a write succeeded")
	}
}

func TestALoopDeviceThatHasAnotherFileNowIsLeftAlone(t *testing.T) {
	loops, other := newLoops(t), newLoops(t)
	first, second := fmt.Sprint("first-", os.Getpid()), fmt.Sprint("second-", os.Getpid())
	_, created := loops.Ensure(first, 1<<20, 512)
	if err := errors.Join(created, other.Remove(first)); err != nil {
		t.Fatal(err)
	}
	path, err := other.Ensure(second, 1<<20, 512)
	if err := errors.Join(err, loops.Remove(first)); err != nil {
		t.Error(err)
	}
	file, err := os.ReadFile(filepath.Join("/sys/block", filepath.Base(path), "loop/backing_file"))
	if err := errors.Join(err, other.Remove(second)); err != nil || !strings.Contains(string(file), second) {
		t.Errorf("%s has the file %q: %v", path, file, err)
	}
}
