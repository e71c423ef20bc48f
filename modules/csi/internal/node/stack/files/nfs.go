package files

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/share"
)

// NFSMounts changes the settings of a mount; nfsmount.Sysfs is one, and describes the methods.
type NFSMounts interface {
	LimitDirtyPages(blockdev.Number) error
	Shutdown(blockdev.Number) error
}

// NFS is the only layer of a dataset, and of a shared volume on its clients. What it asks the server for follows from the volume's UID.
type NFS struct {
	Mounted
	NodeID string
	Keys   link.Keys
	// Settings may be nil.
	Settings NFSMounts
}

var _ layer.Top = NFS{}

// Up implements layer.Layer.
func (n NFS) Up(ctx context.Context, _ *layer.State) error {
	options, err := filesystem.ParseMountOptions(filesystem.NFS, n.Request.MountFlags)
	if err != nil {
		return err
	}
	if n.Request.ReadOnly {
		options = options.ReadOnly()
	}
	if n.Handle().Shared {
		return n.mountShared(ctx, options)
	}
	return n.Filesystems.MountNFS(ctx, n.Request.Publish.NFSServer, identity.ExportPath(n.UID), n.Path, options)
}

// mountShared limits the dirty pages on every client, since the server may move to its node at any time.
func (n NFS) mountShared(ctx context.Context, options filesystem.MountOptions) error {
	p := n.Request.Publish
	secrets, err := n.Keys.Secrets(ctx, p.Attachment, p.AttachmentID, p.TargetKey)
	if err != nil {
		return err
	}
	export := share.ExportOf(n.UID, p.AttachmentID, secrets)
	if err := n.Filesystems.MountNFS(ctx, p.NFSServer, export.Path, n.Path, options.AsClient(share.ClientName(n.NodeID))); err != nil {
		return err
	}
	mounts, err := n.Filesystems.MountsAt(n.Path)
	if err != nil || len(mounts) == 0 || n.Settings == nil {
		return err
	}
	return n.Settings.LimitDirtyPages(mounts[0].Number)
}

// FailIfSilent is for a node that goes down. Requests for a server that does not answer would hold that up.
func (n NFS) FailIfSilent(ctx context.Context) {
	var st layer.State
	if err := n.Observe(&st); err != nil || st.Mount.Path == "" || !n.Silent(ctx, st.Mount.Path) {
		return
	}
	n.Log.Info("an NFS server does not answer; what is not written yet is lost", "volume", n.ID)
	if n.Settings != nil && n.Settings.Shutdown(st.Mount.Number) == nil {
		return
	}
	if err := n.Filesystems.Abandon(ctx, st.Mount.Path); err != nil {
		n.Log.Error(err, "an NFS mount may hold up the shutdown", "volume", n.ID)
	}
}

// Expand has nothing to do: the server has done it.
func (NFS) Expand(context.Context, *layer.State, int64) error { return nil }

// Flush implements layer.Top.
func (n NFS) Flush(ctx context.Context, _ *layer.State) error {
	return n.Filesystems.Unmount(ctx, n.Path)
}

// Down implements layer.Layer.
func (n NFS) Down(ctx context.Context) error { return n.Filesystems.Abandon(ctx, n.Path) }

// Silent reports whether a server does not answer in time. An error is an answer.
func (m Mounted) Silent(ctx context.Context, path string) bool {
	_, err := m.Usage(ctx, path)
	return errors.Is(err, context.DeadlineExceeded)
}
