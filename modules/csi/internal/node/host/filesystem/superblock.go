package filesystem

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Offsets in the superblocks of ext4 (Linux, Documentation/filesystems/ext4/super.rst) and
// of xfs, whose superblock is at byte 0 (fs/xfs/libxfs/xfs_format.h).
const (
	ext4MountTimeAt = 0x2c
	ext4MagicAt     = 0x38
	ext4UUIDAt      = 0x68
	xfsUUIDAt       = 32
	xfsInProgressAt = 126
)

// Superblock reads type and UUID from the medium, without running a program. It sees no other
// signature and takes ext2 and ext3 for ext4, so it replaces Probe only after Format on a blank device.
func (h *Host) Superblock(ctx context.Context, device string) (_ Content, err error) {
	ctx, end := step.Begin(ctx, "read the superblock")
	defer func() { end(err) }()
	head, err := h.head(ctx, device)
	if err != nil {
		return Content{}, err
	}
	return parseSuperblock([alignment]byte(head)), nil
}

// head reads the first block from the medium.
func (h *Host) head(ctx context.Context, device string) ([]byte, error) {
	return detach.Join(ctx, &h.calls, "read the superblock of "+device, func() (_ []byte, err error) {
		r, err := h.devices.Open(device)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, r.Close()) }()
		head := alignedBuffer(alignment)
		if n, err := r.ReadAt(head, 0); n < len(head) {
			return nil, fmt.Errorf("read the superblock of %s: %w", device, errors.Join(err, io.ErrUnexpectedEOF))
		}
		return head, nil
	})
}

func parseSuperblock(head [alignment]byte) Content {
	found := func(t Type, id []byte, mayHaveFiles bool) Content {
		uuid := fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
		return Content{Recognised: true, Type: string(t), UUID: uuid, MayHaveFiles: mayHaveFiles, Description: fmt.Sprintf("%s %s", t, uuid)}
	}
	switch ext4 := head[superblockOffset:]; {
	case bytes.HasPrefix(head[:], []byte("XFSB")) && head[xfsInProgressAt] == 0:
		return found(XFS, head[xfsUUIDAt:], true)
	case binary.LittleEndian.Uint16(ext4[ext4MagicAt:]) == ext4Magic:
		return found(Ext4, ext4[ext4UUIDAt:], binary.LittleEndian.Uint32(ext4[ext4MountTimeAt:]) != 0)
	}
	return Content{Description: "no finished superblock of ext4 or xfs"}
}
