package blockdev

import (
	"io/fs"
	"maps"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// unusedTime is how long a file stays open at least after its last read.
const unusedTime = time.Minute

// Polled reads short attributes again and again. It keeps those of sysfs open, which saves two of three system calls
// and the lookup of the path. The zero value is ready for use.
type Polled struct {
	mu    sync.Mutex
	files map[string]*polledFile
	swept time.Time
}

type polledFile struct {
	fd int
	// used: it was read since the last sweep.
	used bool
}

// Read is ReadAttribute for one whose read cannot wait.
func (p *Polled) Read(path string) (string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sweep(time.Now())
	if f := p.files[path]; f != nil {
		if text, err := readFromStart(f.fd); err == nil {
			f.used = true
			return text, nil
		}
		// Its object is gone. Another one may have the path now.
		delete(p.files, path)
		_ = unix.Close(f.fd)
	}
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return "", &fs.PathError{Op: "read", Path: path, Err: err}
	}
	text, err := readFromStart(fd)
	// Only sysfs fails the read of a file that was removed.
	if stat := new(unix.Statfs_t); err == nil && unix.Fstatfs(fd, stat) == nil && stat.Type == unix.SYSFS_MAGIC {
		p.files[path] = &polledFile{fd: fd, used: true}
		return text, nil
	}
	_ = unix.Close(fd)
	if err != nil {
		return "", &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return text, nil
}

// readFromStart keeps the call from Go's scheduler, which on a busy node would hand the processor to another thread.
func readFromStart(fd int) (string, error) {
	var buffer [512]byte
	n, _, errno := unix.RawSyscall6(unix.SYS_PREAD64, uintptr(fd), uintptr(unsafe.Pointer(&buffer)), uintptr(len(buffer)), 0, 0, 0)
	if errno != 0 {
		return "", errno
	}
	return string(buffer[:n]), nil
}

// sweep closes the files that nobody reads any more.
func (p *Polled) sweep(now time.Time) {
	if p.files == nil {
		p.files = map[string]*polledFile{}
	}
	if now.Sub(p.swept) < unusedTime {
		return
	}
	p.swept = now
	maps.DeleteFunc(p.files, func(_ string, f *polledFile) bool {
		unused := !f.used
		f.used = false
		if unused {
			_ = unix.Close(f.fd)
		}
		return unused
	})
}
