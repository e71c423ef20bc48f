package filesystem

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// NFS is the type of a mounted dataset. It is never made, checked or grown here.
const NFS Type = "nfs4"

// ErrServer: an NFS server does not answer, or does not export that to this node.
var ErrServer = errors.New(errortext.NFSServer)

// abandonPatience is how long Abandon waits for the kernel.
const abandonPatience = 10 * time.Second

// Export is the directory of a server that is mounted; empty for what is not NFS.
func (m Mount) Export() string {
	if _, dir, found := strings.Cut(m.Source, ":/"); found && m.FSType == string(NFS) {
		return "/" + dir
	}
	return ""
}

// MountNFS mounts a directory of a server at target by NFS 4, hard: while the server is
// away I/O waits. When that directory is there already, from whichever address, that is
// success; anything else there is ErrOccupied. ErrServer: the kernel refused.
func (h *Host) MountNFS(ctx context.Context, server netip.Addr, export, target string, o MountOptions) (err error) {
	ctx, end := step.Begin(ctx, "mount")
	defer func() { end(err) }()
	resolved, err := resolve(target)
	if err != nil {
		return err
	}
	same := func(m Mount) bool { return m.Export() == share.WithoutKey(export) }
	if mounted, err := h.only(resolved, same); err != nil || mounted {
		return err
	}
	source := net.JoinHostPort(server.String(), export) // IPv6 in brackets
	data, err := h.mountData(o, "vers="+cmp.Or(o.nfsVersion, "4.2"), "hard", "addr="+server.String())
	if err != nil {
		return err
	}
	err = h.calls.Do(ctx, "mount at "+resolved, func() error {
		mount := func() error { return h.mounter.Mount(source, resolved, string(NFS), o.flags, data) }
		if o.hostname == "" {
			return mount()
		}
		return h.mounter.AsHost(o.hostname, mount)
	})
	if err != nil {
		return fmt.Errorf("%w: %s at %s: %w", ErrServer, share.WithoutKey(source), target, err)
	}
	return h.verify(resolved, same)
}

// Abandon detaches the NFS mounts at a path without asking their server. Calls that wait for the server
// fail, and what was not written yet is lost. The kernel may go on waiting after that, which harms
// nothing: unlike a device, the mount can write nothing behind the back of the server, which fences.
func (h *Host) Abandon(ctx context.Context, path string) error {
	resolved, err := resolve(path)
	if err != nil {
		return err
	}
	return h.removeMounts(ctx, resolved, func() error {
		patient, cancel := context.WithTimeout(ctx, abandonPatience)
		defer cancel()
		return h.calls.Do(patient, "abandon "+resolved, func() error { return h.mounter.Abandon(resolved) })
	})
}
