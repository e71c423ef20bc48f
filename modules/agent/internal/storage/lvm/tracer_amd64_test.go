package lvm_test

import (
	"context"
	"encoding/binary"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
)

// killer runs lvm under ptrace, and kills it before one of its changes to the drive or the device mapper.
type killer struct {
	shell
	command.Runner
	// left counts down the changes that are allowed. Below 0 nothing is killed.
	left int
}

// Run implements command.Runner.
func (k *killer) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if k.left < 0 || c.Name != "lvm" || c.Args[0] == "fullreport" {
		return k.Runner.Run(ctx, c)
	}
	runtime.LockOSThread() // a tracer is a thread
	defer runtime.UnlockOSThread()
	stderr, err := os.CreateTemp(k.TempDir(), "stderr")
	if err != nil {
		return command.Result{}, err
	}
	defer stderr.Close()
	cmd := exec.CommandContext(ctx, c.Name, c.Args...)
	cmd.Stderr, cmd.SysProcAttr = stderr, &syscall.SysProcAttr{Ptrace: true}
	if err := cmd.Start(); err != nil {
		return command.Result{}, err
	}
	status, err := k.trace(cmd.Process.Pid)
	switch {
	case err != nil:
	case status.Signaled():
		err = commandtest.ErrKilled
	case status.ExitStatus() != 0:
		text, _ := os.ReadFile(stderr.Name()) // only for the message
		err = &command.ExitError{Code: status.ExitStatus(), Stderr: string(text)}
	}
	return command.Result{}, err
}

// trace follows a process from system call to system call until it has ended.
func (k *killer) trace(pid int) (status unix.WaitStatus, err error) {
	for err == nil {
		if _, err = unix.Wait4(pid, &status, 0, nil); err != nil || !status.Stopped() {
			break
		}
		if status.StopSignal() != unix.SIGTRAP {
			err = unix.PtraceSyscall(pid, int(status.StopSignal()))
			continue
		}
		if beginsChange(pid) {
			if k.left--; k.left < 0 {
				err = unix.Kill(pid, unix.SIGKILL)
				continue
			}
		}
		err = unix.PtraceSyscall(pid, 0)
	}
	return status, err
}

// beginsChange reports whether a stopped process is entering a system call that writes to a drive or
// changes a mapping.
func beginsChange(pid int) bool {
	var r unix.PtraceRegs
	if unix.PtraceGetRegs(pid, &r) != nil || int64(r.Rax) != -int64(unix.ENOSYS) {
		return false
	}
	peek := func(address uint64) uint64 {
		word := make([]byte, 8)
		_, _ = unix.PtracePeekData(pid, uintptr(address), word) // zero is no write
		return binary.LittleEndian.Uint64(word)
	}
	switch r.Orig_rax {
	case unix.SYS_IOCTL:
		switch uint32(r.Rsi) {
		case unix.DM_DEV_CREATE, unix.DM_DEV_REMOVE, unix.DM_DEV_SUSPEND, unix.DM_TABLE_LOAD, unix.DM_TARGET_MSG:
			return true
		}
	case unix.SYS_IO_SUBMIT:
		const opcodeOffset, write = 16, 1 // of struct iocb
		return uint16(peek(peek(r.Rdx)+opcodeOffset)) == write
	}
	return false
}
