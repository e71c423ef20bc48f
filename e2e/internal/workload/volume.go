package workload

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

const (
	page = 4 << 10
	// chunk is a block of a thin pool.
	chunk = 64 << 10
)

// offsetsMiB are where the areas are on a raw volume, out of reach of each other's read-ahead.
var offsetsMiB = map[string]int64{"cold": 0, "changed": 1, "ledger": 2, "misaligned": 6, "discarded": 7, "direct": 8, "buffered": 10}

// RawMiB is how much of a raw volume the areas need.
const RawMiB = 16

type volume struct {
	path string
	raw  bool
	pod  int
	out  io.Writer
	// firstMiB is where the areas of a raw volume begin.
	firstMiB int64
}

func newVolume(path string, pod int, out io.Writer) (*volume, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	return &volume{path: path, raw: !info.IsDir(), pod: pod, out: out}, nil
}

// locate returns where an area is: in a file of its own, or in a range of a raw volume.
func (v *volume) locate(name string) (path string, offset int64) {
	if v.raw {
		return v.path, (v.firstMiB + offsetsMiB[name]) << 20
	}
	return filepath.Join(v.path, "workload-"+name), 0
}

// area stays open until the program ends.
type area struct {
	cached, direct *os.File
	offset         int64
	// buffer is aligned for direct I/O.
	buffer []byte
}

func (v *volume) open(name string, size int) (*area, error) {
	path, offset := v.locate(name)
	cached, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err == nil && !v.raw {
		err = errors.Join(cached.Truncate(int64(size)), cached.Sync())
	}
	if err != nil {
		return nil, err
	}
	direct, err := os.OpenFile(path, os.O_RDWR|unix.O_DIRECT, 0)
	if err != nil {
		return nil, err
	}
	buffer, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	return &area{cached: cached, direct: direct, offset: offset, buffer: buffer}, err
}

// write writes the whole buffer past the page cache.
func (a *area) write() error {
	_, err := a.direct.WriteAt(a.buffer, a.offset)
	return err
}

// content is the data of this pod's nth step.
func (v *volume) content(n, size int) []byte {
	line := fmt.Appendf(nil, "pod %d step %d\n", v.pod, n)
	return bytes.Repeat(line, size/len(line)+1)[:size]
}

// evict drops clean pages from the cache. A length of 0 is the rest of the file.
func evict(file *os.File, offset, length int64) error {
	return os.NewSyscallError("fadvise", unix.Fadvise(int(file.Fd()), offset, length, unix.FADV_DONTNEED))
}

// expectCold reads from the volume through the page cache, which reads ahead.
func expectCold(file *os.File, offset int64, want []byte) error {
	if err := evict(file, offset, 4*chunk); err != nil {
		return err
	}
	got := make([]byte, len(want))
	if _, err := file.ReadAt(got, offset); err != nil || bytes.Equal(got, want) {
		return err
	}
	at := 0
	for got[at] == want[at] {
		at++
	}
	return fmt.Errorf("%w in %s at %d: %.40q, want %.40q", errCorrupt, file.Name(), offset+int64(at), got[at:], want[at:])
}
