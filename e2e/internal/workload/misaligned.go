package workload

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// misalignedSize is the most that one of those requests transfers.
const misalignedSize = 2 * page

// segment is a part of a request's buffer, in bytes from the start of a page.
type segment struct{ start, length int }

// misalignedBuffers are those that a kernel may refuse. QEMU reads into the first one whenever it opens a disk.
var misalignedBuffers = [][]segment{
	{{1, page}},
	{{4, page}},
	{{1, 512}},
	{{512, 2 * page}},
	{{0, 100}, {page, page - 100}},
}

// useMisaligned sends direct I/O from one of the buffers in each step.
func (v *volume) useMisaligned(_ context.Context, done func()) error {
	a, memory, err := v.openMisaligned()
	if err != nil {
		return err
	}
	return every(2*time.Second, done, func(n int) error { return v.tryBuffer(a, memory, n) })
}

// tryAllBuffers sends direct I/O from each of the buffers once.
func (v *volume) tryAllBuffers() error {
	a, memory, err := v.openMisaligned()
	if err != nil {
		return err
	}
	for n := range misalignedBuffers {
		if err := v.tryBuffer(a, memory, n); err != nil {
			return err
		}
	}
	return nil
}

// openMisaligned returns the area, and the pages that the buffers lie in.
func (v *volume) openMisaligned() (*area, []byte, error) {
	a, err := v.open("misaligned", misalignedSize)
	if err != nil {
		return nil, nil, err
	}
	memory, err := unix.Mmap(-1, 0, misalignedSize+page, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	return a, memory, err
}

// tryBuffer writes from the nth buffer, and reads into it. Each request must get EINVAL or transfer the right data,
// and an aligned write must succeed afterwards.
func (v *volume) tryBuffer(a *area, memory []byte, n int) error {
	segments := misalignedBuffers[n%len(misalignedBuffers)]
	var vector [][]byte
	var written []byte
	for _, s := range segments {
		part := memory[s.start : s.start+s.length]
		copy(part, v.content(-n, s.length))
		vector, written = append(vector, part), append(written, part...)
	}
	fd := int(a.direct.Fd())
	_, err := unix.Pwritev(fd, vector, a.offset)
	if err == nil {
		err = expectCold(a.cached, a.offset, written)
	}
	if err != nil && !errors.Is(err, unix.EINVAL) {
		return fmt.Errorf("write from the buffer %v: %w", segments, err)
	}

	copy(a.buffer, v.content(n, len(a.buffer)))
	if err := a.write(); err != nil {
		return fmt.Errorf("aligned write after the buffer %v: %w", segments, err)
	}

	clear(memory)
	_, err = unix.Preadv(fd, vector, a.offset)
	if errors.Is(err, unix.EINVAL) {
		return nil
	} else if err != nil {
		return fmt.Errorf("read into the buffer %v: %w", segments, err)
	}
	if got := bytes.Join(vector, nil); !bytes.HasPrefix(a.buffer, got) {
		return fmt.Errorf("%w in the buffer %v: %.40q, want %.40q", errCorrupt, segments, got, a.buffer)
	}
	return nil
}
