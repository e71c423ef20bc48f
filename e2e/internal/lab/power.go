package lab

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

// PowerOff takes a guest's power away: it has no time to write or say anything.
// Its disks keep what it had written to them.
func (l *Lab) PowerOff(ctx context.Context, name string) error {
	if _, err := l.node(name); err != nil {
		return err
	}
	// An emulator that is asked to quit would write the caches of its drives back.
	if err := l.signal(name, syscall.SIGKILL); err != nil {
		return err
	}
	return l.waitOff(ctx, name)
}

// Pause stops a process of the lab, such as the API server, for a time.
func (l *Lab) Pause(ctx context.Context, name string, d time.Duration) error {
	if err := l.signal(name, syscall.SIGSTOP); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return l.signal(name, syscall.SIGCONT)
}

func (l *Lab) signal(name string, signal syscall.Signal) error {
	state, err := l.State()
	if err != nil {
		return err
	}
	id, started := state.Processes[name]
	if !started || !l.table.Running(id) {
		return fmt.Errorf("%w: %s does not run", ErrNotUp, name)
	}
	return syscall.Kill(id.PID, signal)
}

// Freeze stops the guest's clock and processors: it answers nothing, and nobody who
// waits for it is told so. Thaw lets it go on.
func (l *Lab) Freeze(name string) error { return l.command(name, "stop") }

// Thaw lets a frozen guest go on.
func (l *Lab) Thaw(name string) error { return l.command(name, "cont") }

func (l *Lab) command(name, command string) error {
	monitor, err := l.monitor(name)
	if err != nil {
		return err
	}
	defer monitor.close()
	return monitor.run(command, nil)
}

// Shutdown takes a guest down as an ordinary host goes down, with whatever is
// mounted, and returns how long that took. In the full lab that is `systemctl reboot`.
// The guest stays off until PowerOn. One that is not off in time is an error.
func (l *Lab) Shutdown(ctx context.Context, name string, timeout time.Duration) (time.Duration, error) {
	guest, err := l.Guest(name)
	if err != nil {
		return 0, err
	}
	state, err := l.State()
	if err != nil {
		return 0, err
	}
	reboot := []string{"systemctl", "reboot"}
	if state.Fast {
		reboot = []string{guestspec.Program, guestspec.Shutdown}
	}
	begin := time.Now()
	// The connection ends with the guest, without a word.
	asking, stop := context.WithTimeout(ctx, timeout)
	defer stop()
	refused := make(chan error, 1)
	go func() {
		_, err := guest.Output(asking, reboot...)
		refused <- err
	}()
	if err := l.waitOff(asking, name); err != nil {
		select {
		case because := <-refused:
			err = errors.Join(err, because)
		default:
		}
		return 0, err
	}
	return time.Since(begin), nil
}

// waitOff waits until a guest that was told to reboot or to power off is off.
func (l *Lab) waitOff(ctx context.Context, name string) error {
	state, err := l.State()
	if err != nil {
		return err
	}
	id, ok := state.Processes[name]
	if !ok {
		return fmt.Errorf("%w: guest %s was never started", ErrNotUp, name)
	}
	return l.Waiter().Eventually(ctx, "guest "+name+" is off", func(context.Context) (string, error) {
		if l.table.Running(id) {
			return "it still runs", nil
		}
		return "", nil
	})
}

// PowerOn boots a guest that is off, with the disks and drives it had. It
// returns when the guest is set up; kubelet may take longer to be Ready.
func (l *Lab) PowerOn(ctx context.Context, name string) error { return l.PowerOnWith(ctx, name) }

// PowerOnWith is PowerOn with further arguments of the emulator, such as drives, for this one boot.
func (l *Lab) PowerOnWith(ctx context.Context, name string, arguments ...string) error {
	node, err := l.node(name)
	if err != nil {
		return err
	}
	rec, err := l.open()
	if err != nil {
		return err
	}
	machine := guest.In(l.guestDir(name), node, l.guestFiles(rec.state))
	machine.Extra = arguments
	return l.boot(ctx, rec, machine)
}

// Powered reports whether a guest's emulator runs.
func (l *Lab) Powered(name string) (bool, error) {
	state, err := l.State()
	if err != nil {
		return false, err
	}
	if _, err := l.node(name); err != nil {
		return false, err
	}
	id, started := state.Processes[name]
	return started && l.table.Running(id), nil
}
