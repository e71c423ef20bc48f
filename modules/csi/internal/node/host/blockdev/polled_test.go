package blockdev

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestAnAttributeStaysOpenWhileItIsPolled(t *testing.T) {
	const path = "/sys/devices/system/cpu/possible"
	want, err := ReadAttribute(path)
	if stat := new(unix.Statfs_t); err != nil || unix.Statfs(path, stat) != nil || stat.Type != unix.SYSFS_MAGIC {
		t.Skipf("%s is not in a sysfs: %v", path, err)
	}
	var p Polled
	var first *polledFile
	for range 3 {
		got, err := p.Read(path)
		if first == nil {
			first = p.files[path]
		}
		if got != want || err != nil || first == nil || p.files[path] != first {
			t.Fatalf("read %q, want %q: %v; open are %v", got, want, err, p.files)
		}
	}
	for sweeps, open := range []int{1, 0} {
		if p.sweep(time.Now().Add(time.Duration(sweeps+1) * unusedTime)); len(p.files) != open {
			t.Errorf("%d files are open after %d sweeps", len(p.files), sweeps+1)
		}
	}
}

func TestAPolledFileOutsideOfSysfsMayBeRemoved(t *testing.T) {
	var p Polled
	path := filepath.Join(t.TempDir(), "state")
	if err := os.WriteFile(path, []byte("live"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := p.Read(path); got != "live" || errors.Join(err, os.Remove(path)) != nil {
		t.Fatalf("read %q: %v", got, err)
	}
	if got, err := p.Read(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("read %q: %v", got, err)
	}
}
