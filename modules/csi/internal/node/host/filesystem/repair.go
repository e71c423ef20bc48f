package filesystem

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/distort-io/distort/modules/csi/internal/node/host/command"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/step"
)

// Fields and flags in the superblock of ext4 (Linux, Documentation/filesystems/ext4/super.rst).
const (
	ext4StateAt       = 0x3a
	ext4HasErrors     = 0x2
	ext4IncompatAt    = 0x60
	ext4NeedsRecovery = 0x4
)

// Repair runs `e2fsck -p` on an ext4 that is not mounted and has noted an error, or may have one in a
// journal that was not replayed. That makes only the repairs that lose no data, and clears the note,
// without which the kernel refuses to expand the filesystem. ErrDamaged: more has to be repaired.
// xfs repairs itself when it is mounted.
func (h *Host) Repair(ctx context.Context, device string, t Type) (err error) {
	if t != Ext4 {
		return nil
	}
	head, err := h.head(ctx, device)
	if err != nil {
		return err
	}
	super := head[superblockOffset:]
	if binary.LittleEndian.Uint16(super[ext4StateAt:])&ext4HasErrors == 0 && binary.LittleEndian.Uint32(super[ext4IncompatAt:])&ext4NeedsRecovery == 0 {
		return nil
	}
	ctx, end := step.Begin(ctx, "repair")
	defer func() { end(err) }()
	return h.calls.Do(ctx, "repair "+device, func() error {
		out, err := h.checker.Run(ctx, "e2fsck", "-p", "--", device)
		switch code, exited := command.ExitCode(err); {
		case exited && code < e2fsckUncorrected:
			return nil
		case exited && code&e2fsckUncorrected != 0:
			return fmt.Errorf("%w: ext4 on %s: %w: %s", ErrDamaged, device, err, lastLines(string(out)))
		}
		return err
	})
}
