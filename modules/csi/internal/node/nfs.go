package node

import (
	"context"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// mountDataset is all that the stage of a volume over NFS does. What it asks the server for
// follows from the handle.
func (s *Server) mountDataset(ctx context.Context, r stageRequest) error {
	options, err := filesystem.ParseMountOptions(filesystem.NFS, r.mountFlags)
	if err != nil {
		return err
	}
	if r.readOnly {
		options = options.ReadOnly()
	}
	if err := s.filesystems.MountNFS(ctx, r.publish.NFSServer, identity.ExportPath(r.handle.UID), r.stagingPath, options); err != nil {
		return err
	}
	return s.records.Save(r.record(staging.Staged))
}

// servedAt reports whether a mount shows the volume's dataset, or a part of it.
func (v volume) servedAt(m filesystem.Mount) bool {
	return strings.HasPrefix(m.Export()+"/", identity.ExportPath(v.handle.UID)+"/")
}
