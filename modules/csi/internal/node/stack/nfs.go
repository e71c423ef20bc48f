package stack

import (
	"context"
	"errors"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// nfs is the only layer of a dataset. What it asks the server for follows from the volume's UID.
type nfs struct{ mounted }

// servedAt reports whether a mount shows the volume's dataset, or a part of it.
func (v Volume) servedAt(m filesystem.Mount) bool {
	return strings.HasPrefix(m.Export()+"/", identity.ExportPath(v.UID)+"/")
}

func (n nfs) up(ctx context.Context, _ *State) error {
	options, err := filesystem.ParseMountOptions(filesystem.NFS, n.request.MountFlags)
	if err != nil {
		return err
	}
	if n.request.ReadOnly {
		options = options.ReadOnly()
	}
	return n.Filesystems.MountNFS(ctx, n.request.Publish.NFSServer, identity.ExportPath(n.UID), n.path, options)
}

// expand has nothing to do: the server has done it.
func (nfs) expand(context.Context, *State, int64) error { return nil }

func (n nfs) flush(ctx context.Context, _ *State) error { return n.Filesystems.Unmount(ctx, n.path) }

func (n nfs) down(ctx context.Context) error { return n.Filesystems.Abandon(ctx, n.path) }

// silent reports whether a server does not answer in time. An error is an answer.
func (s *Stack) silent(ctx context.Context, path string) bool {
	_, err := s.usage(ctx, path)
	return errors.Is(err, context.DeadlineExceeded)
}
