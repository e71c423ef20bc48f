package guestinit

import (
	"errors"
	"net"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/e2e/internal/lab/guest/container"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
)

// host is the first process of the fast lab's node that is not emulated. It has been given mount
// and PID namespaces of its own, so its commands see only the node's files and processes. Its root is
// in memory, with the programs of the guests' tree. It serves commands on a Unix socket.
func host(tree, images, socket string) error {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	self, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		return err
	}
	root := filepath.Join(filepath.Dir(socket), "root")
	if err := container.MountNew("tmpfs", root, "mode=755"); err != nil {
		return err
	}
	failures := []error{
		container.MountNew("proc", root+"/proc", ""),
		writeFile(root+guestspec.Program, self, 0o755),
		writeFile(root+guestspec.RunDir+"/ready", nil, 0o644),
		mount("/dev", root+"/dev", "", unix.MS_BIND|unix.MS_REC, ""),
	}
	for target, source := range map[string]string{"/usr": tree + "/usr", "/etc": tree + "/etc", guestspec.ImagesDir: images} {
		failures = append(failures, mount(source, root+target, "", unix.MS_BIND, ""),
			unix.Mount("", root+target, "", unix.MS_REMOUNT|unix.MS_BIND|unix.MS_RDONLY, ""))
	}
	for _, merged := range []string{"bin", "sbin", "lib", "lib64"} {
		failures = append(failures, os.Symlink("usr/"+merged, filepath.Join(root, merged)))
	}
	if err := errors.Join(failures...); err != nil {
		return err
	}
	if err := container.Pivot(root); err != nil {
		return err
	}
	os.Clearenv()
	if err := os.Setenv("PATH", "/usr/sbin:/usr/bin"); err != nil {
		return err
	}
	return guestexec.Serve(listener)
}
