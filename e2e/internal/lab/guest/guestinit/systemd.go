package guestinit

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

// A guest into whose root a test has put systemd boots and shuts down with it.
const systemd = "/lib/systemd/systemd"

func underSystemd() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil
}

// startSystemd makes it the first process. Stage three and the services become its units. Like containerd's own
// unit, they leave their children to the last SIGTERM.
func startSystemd() error {
	spec, err := readSpec()
	if err != nil {
		return err
	}
	const unit = "[Unit]\nStartLimitIntervalSec=0\n[Service]\nKillMode=process\nDelegate=yes\nRestart=always\nRestartSec=1\nTasksMax=infinity\nEnvironment=%s\nExecStart=%s\nStandardOutput=append:%s\n"
	const units = "/run/systemd/system/"
	err = writeFile(units+"lab.target", []byte("[Unit]\nAllowIsolate=yes\nWants=lab.service systemd-user-sessions.service\n"), 0o644)
	for _, s := range append(spec.Services, guestspec.Service{Name: "lab", Args: []string{guestspec.Program, argNode}}) {
		text := fmt.Appendf(nil, unit, strings.Join(append(os.Environ(), s.Env...), " "), strings.Join(s.Args, " "), guestspec.LogPath(s.Name))
		err = errors.Join(err, writeFile(units+s.Name+".service", text, 0o644))
	}
	// Stage three does what these would pull in.
	for _, name := range []string{"sysinit.target", "basic.target"} {
		for _, dir := range []string{"/lib/systemd/system/", "/etc/systemd/system/"} {
			err = errors.Join(err, os.RemoveAll(dir+name+".wants"))
		}
		err = errors.Join(err, writeFile(units+name, []byte("[Unit]\nDescription="+name+"\n"), 0o644))
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("start systemd: %w", unix.Exec(systemd, []string{systemd, "--unit=lab.target", "--log-target=console"}, os.Environ()))
}

func systemctl(args ...string) error {
	return runSetup([][]string{append([]string{"systemctl"}, args...)})
}
