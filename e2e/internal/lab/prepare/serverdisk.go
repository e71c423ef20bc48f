package prepare

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// serverPackages are what the guests of the full lab have in addition to guestPackages.
var serverPackages = []string{"systemd", "systemd-sysv", "dbus", "ifupdown", "multipath-tools", "containerd"}

// serverSetup runs in the new root. The lab has no logins, and starts ZFS and the NFS server only for the tests
// that need them. Timers would put load on an emulated processor at random times. All other units stay as they come.
const serverSetup = `systemctl mask getty.target timers.target
systemctl disable zfs.target nfs-server.service nfs-blkmap.service nfs-client.target rpcbind.service rpcbind.socket`

// serverDiskStep makes the root disk of the full lab's guests, which boot systemd. The fast lab has a disk
// of its own, so that it pays neither for installing these packages nor for their udev rules.
func serverDiskStep() Step {
	packages := slices.Concat(guestPackages, serverPackages)
	return Step{
		Name: StepServerDisk, Summary: "Debian " + release + " with systemd for the full lab", Needs: []string{StepPackages}, Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			key := cache.NewKey("server-disk 1").String("release", release).String("size", rootDiskSize).String("setup", serverSetup)
			return key.Strings("packages", packages).Strings("excludes", guestExcludes).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			tree := filepath.Join(dir, guestTree)
			defer os.RemoveAll(tree)
			if err := installDebian(ctx, w, tree, packages); err != nil {
				return err
			}
			if err := w.Run.Run(ctx, "chroot", tree, "sh", "-ec", serverSetup); err != nil {
				return err
			}
			return makeFilesystem(ctx, w.Run, tree, filepath.Join(dir, rootDisk), rootDiskSize)
		},
	}
}
