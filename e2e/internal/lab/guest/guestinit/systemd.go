package guestinit

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

const systemd = "/lib/systemd/systemd"

// startSystemd mounts the guest's disks and writes its configuration. Then systemd becomes the first process.
func startSystemd(spec guestspec.Spec) error {
	if err := install(spec); err != nil {
		return err
	}
	say("systemd starts")
	// The console is a log file, which should name each unit that starts or stops.
	args := []string{systemd, "--show-status=yes"}
	return fmt.Errorf("start systemd: %w", unix.Exec(systemd, args, append(os.Environ(), "SYSTEMD_COLORS=0")))
}

// serveUnderSystemd is a unit of systemd, which has done everything else.
func serveUnderSystemd() error {
	spec, err := readSpec()
	if err != nil {
		return err
	}
	return serve(func() error { return runSetup(spec.Setup) })
}
