package nfsd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"k8s.io/apimachinery/pkg/util/wait"
)

const pollInterval = 20 * time.Millisecond

// tracker runs nfsdcld, which records on the volume which clients may claim their locks from the next server.
type tracker struct {
	pipes, state string

	mutex   sync.Mutex
	process *os.Process
	ended   chan struct{}
}

// start returns when nfsdcld waits for the kernel. The channel is closed when it ends.
func (t *tracker) start(ctx context.Context, clients []string) (<-chan struct{}, error) {
	if err := prepareRecords(ctx, t.state, clients); err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(context.WithoutCancel(ctx), "nfsdcld", "--foreground", "--pipefsdir", t.pipes, "--storagedir", t.state)
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	started, ended := make(chan error), make(chan struct{})
	go func() {
		defer close(ended)
		runtime.LockOSThread() // the child gets its signal when this thread ends
		err := cmd.Start()
		started <- err
		if err == nil {
			_ = cmd.Wait() // it has logged why it ends
		}
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	t.mutex.Lock()
	t.process, t.ended = cmd.Process, ended
	t.mutex.Unlock()
	return ended, awaitWatch(ctx, cmd.Process.Pid, ended)
}

// awaitWatch waits until nfsdcld has opened its database. It then watches for the kernel's pipe with inotify.
func awaitWatch(ctx context.Context, pid int, ended <-chan struct{}) error {
	return wait.PollUntilContextCancel(ctx, pollInterval, true, func(context.Context) (bool, error) {
		select {
		case <-ended:
			return false, errors.New("nfsdcld has ended; the log of the server's pod says why")
		default:
		}
		files, _ := filepath.Glob("/proc/" + strconv.Itoa(pid) + "/fd/*") // the pattern is valid
		return slices.ContainsFunc(files, func(file string) bool {
			target, _ := os.Readlink(file) // it may just have been closed
			return target == "anon_inode:inotify"
		}), nil
	})
}

// checkInUse is for a server that has just started. The kernel removes the pipe when it gives nfsdcld up.
func (t *tracker) checkInUse() error {
	if _, err := os.Stat(filepath.Join(t.pipes, "nfsd", "cld")); err != nil {
		return fmt.Errorf("the kernel does not record its clients with nfsdcld: %w", err)
	}
	return nil
}

// killWhenIdle returns at once. The kernel would wait for ever for the answer to a question that nfsdcld has read,
// and no nfsd of the node could start or stop any more.
func (t *tracker) killWhenIdle() {
	process, ended := t.running()
	if process == nil {
		return
	}
	go func() {
		for !isIdle(process.Pid) {
			select {
			case <-ended:
				return
			case <-time.After(pollInterval):
			}
		}
		_ = process.Kill() // it may have ended
	}()
}

// isIdle reports whether a process sleeps and does not wait for a disk.
func isIdle(pid int) bool {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return false
	}
	stat, err := process.Stat()
	return err == nil && stat.State == "S"
}

// stop is for the time when nfsd has stopped.
func (t *tracker) stop() {
	if process, ended := t.running(); process != nil {
		_ = process.Kill() // it may have ended
		<-ended
	}
}

// running returns nil if nfsdcld never ran. The channel is closed when it has ended.
func (t *tracker) running() (*os.Process, <-chan struct{}) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.process, t.ended
}
