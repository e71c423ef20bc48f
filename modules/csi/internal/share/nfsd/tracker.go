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

	"k8s.io/apimachinery/pkg/util/wait"
)

// tracker runs nfsdcld, which records on the volume which clients may claim their locks from the next server.
type tracker struct {
	pipes, state string

	mutex   sync.Mutex
	process *os.Process
	ended   chan struct{}
}

// start returns when nfsdcld waits for the kernel. The channel is closed when it ends.
func (t *tracker) start(ctx context.Context, clients []string) (<-chan struct{}, error) {
	if err := releaseReserve(t.state); err != nil {
		return nil, err
	}
	if err := forgetClients(ctx, t.state, clients); err != nil {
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
	go renewReserve(t.state, ended)
	return ended, awaitWatch(ctx, cmd.Process.Pid, ended)
}

// awaitWatch waits until nfsdcld has opened its database. It then watches for the kernel's pipe with inotify.
func awaitWatch(ctx context.Context, pid int, ended <-chan struct{}) error {
	return wait.PollUntilContextCancel(ctx, 20*time.Millisecond, true, func(context.Context) (bool, error) {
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

// kill returns the channel that is closed when nfsdcld has ended, or nil if it never ran.
func (t *tracker) kill() <-chan struct{} {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.process != nil {
		_ = t.process.Kill() // it may have ended
	}
	return t.ended
}

func (t *tracker) stop() {
	if ended := t.kill(); ended != nil {
		<-ended
	}
}
