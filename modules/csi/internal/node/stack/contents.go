package stack

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
)

// contents implements mirror.Contents.
type contents struct{ *Host }

func (c contents) Flush(ctx context.Context, volume handle.Handle) error {
	t, err := c.Locate(ctx, volume)
	if err != nil || t == (quiesce.Target{}) {
		return err
	}
	return c.Quiesce.Flush(t)
}

func (c contents) Files(ctx context.Context, volume handle.Handle, visit func(extents.Extent)) error {
	t, err := c.Locate(ctx, volume)
	if t.Encrypted {
		visit(extents.Extent{File: "(LUKS header)", Length: luks.HeaderSize})
	}
	if err != nil || t == (quiesce.Target{}) || t.Raw {
		return err
	}
	root, err := t.Open()
	if err != nil {
		return err
	}
	shifted := func(e extents.Extent) {
		if t.Encrypted {
			e.Offset += luks.HeaderSize
		}
		visit(e)
	}
	return errors.Join(extents.WalkMetadata(root, shifted), extents.Walk(ctx, root, shifted), root.Close())
}
