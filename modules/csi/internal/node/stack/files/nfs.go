package files

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// NFS is the only layer of a dataset. What it asks the server for follows from the volume's UID.
type NFS struct{ Mounted }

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
	return n.Filesystems.MountNFS(ctx, n.Request.Publish.NFSServer, identity.ExportPath(n.UID), n.Path, options)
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
