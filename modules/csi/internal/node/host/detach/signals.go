package detach

import (
	"errors"
	"runtime"

	"golang.org/x/sys/unix"
)

// WithoutSignals runs a system call on a thread that gets no signal meanwhile. A call that waits
// interruptibly would otherwise give up, or start over, when a signal for the process meets its thread.
func WithoutSignals(call func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var all, before unix.Sigset_t
	for i := range all.Val {
		all.Val[i] = ^all.Val[i]
	}
	if err := unix.PthreadSigmask(unix.SIG_BLOCK, &all, &before); err != nil {
		return err
	}
	return errors.Join(call(), unix.PthreadSigmask(unix.SIG_SETMASK, &before, nil))
}
