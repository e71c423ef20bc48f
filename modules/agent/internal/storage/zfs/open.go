package zfs

import (
	"errors"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// ZFS opens a zvol that nobody has open under one lock for all pools. Whoever else needs that lock polls for a
// second, and then fails with the kernel's internal ERESTARTSYS.
const errContended = unix.Errno(512)

const (
	// openAttempts bounds the wait for that lock to about as many seconds.
	openAttempts = 20
	// longestTurn is how long an open that hangs delays the others.
	longestTurn = time.Second
)

// opener opens zvols in turn, so that this process does not compete with itself.
type opener struct {
	turn     chan struct{}
	openFile func(name string, flag int, perm os.FileMode) (*os.File, error)
}

// zvols is the only opener of the process, as the kernel has only one lock.
var zvols = opener{make(chan struct{}, 1), os.OpenFile}

func (o opener) open(path string) (f *os.File, err error) {
	o.turn <- struct{}{}
	pass := sync.OnceFunc(func() { <-o.turn })
	defer pass()
	defer time.AfterFunc(longestTurn, pass).Stop()
	for range openAttempts {
		// Never with O_CREAT, which would make a file in the place of a missing device.
		if f, err = o.openFile(path, unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0); !errors.Is(err, errContended) {
			break
		}
	}
	return f, err
}
