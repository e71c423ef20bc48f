package placeholder_test

import (
	"fmt"
	"io"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/export/placeholder"
)

func TestAPlaceholderHasItsGeometryAndTakesNoWrite(t *testing.T) {
	if err := unix.Access("/dev/loop-control", unix.W_OK); err != nil {
		t.Skipf("needs loop devices: %v", err)
	}
	const size, blockSize = 2 << 40, 4096
	loops, name := placeholder.Loops{Sys: "/sys", Dev: "/dev"}, fmt.Sprint("test-", os.Getpid())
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
	if again, err := loops.Ensure(name, size, blockSize); err != nil || again != path {
		t.Errorf("asked again: %s, %v; want %s", again, err, path)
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
