package container

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

// Run is the end of Command: it turns this process into the container, and returns only on failure.
func Run() error {
	var spec Spec
	if err := json.NewDecoder(os.Stdin).Decode(&spec); err != nil {
		return fmt.Errorf("read the container's spec: %w", err)
	}
	if _, err := os.Stat(guestspec.NoLogin); err == nil {
		return errors.New("the node is shutting down")
	}
	// /proc is still that of the node.
	self, err := os.Readlink("/proc/self")
	if err != nil {
		return err
	}
	pid, err := strconv.Atoi(self)
	if err != nil {
		return err
	}
	if err := enterRoot(spec); err != nil {
		return err
	}
	if err := errors.Join(unix.Sethostname([]byte(spec.Hostname)), syscall.Setgroups(spec.Groups), syscall.Setgid(spec.Group), syscall.Setuid(spec.User)); err != nil {
		return fmt.Errorf("set host name and user: %w", err)
	}
	for _, variable := range spec.Env {
		if path, found := strings.CutPrefix(variable, "PATH="); found {
			if err := os.Setenv("PATH", path); err != nil {
				return err
			}
		}
	}
	program, err := exec.LookPath(spec.Args[0])
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, Started, pid)
	if err := unix.Dup3(unix.Stdout, unix.Stderr, 0); err != nil {
		return err
	}
	return unix.Exec(program, spec.Args, spec.Env)
}
