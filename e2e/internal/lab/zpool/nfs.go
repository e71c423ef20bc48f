package zpool

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
)

// What nfs-server.service does, for version 4 alone. Like that, it goes on when a directory
// of an export is missing.
const serveNFS = `set -e
pgrep -x rpc.mountd && exit
modprobe nfsd
mountpoint -q /proc/fs/nfsd || mount -t nfsd nfsd /proc/fs/nfsd
mkdir -p /var/lib/nfs/v4recovery
touch /etc/exports /var/lib/nfs/etab /var/lib/nfs/rmtab
exportfs -r || true
rpc.mountd --no-nfs-version 3 --no-udp
rpc.nfsd --no-nfs-version 3 --no-udp --grace-time 30 --lease-time 30 4`

// ServeNFS starts the guest's NFS server, unless it runs.
func ServeNFS(ctx context.Context, guest *guestexec.Client) error {
	if _, err := guest.Output(ctx, "sh", "-c", serveNFS); err != nil {
		return fmt.Errorf("start the NFS server: %w", err)
	}
	return nil
}
