package files

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// replayOnce makes a volume fit for many readers. It is a copy, often of a filesystem
// that was in use, whose journal somebody has to replay: ext4 and xfs do it even
// when they are mounted for reading, and two nodes that did would write over each
// other. So the first node does it alone, by the attachment that only one node can
// have, mounts, grows and unmounts, and records that it is done before it counts as
// staged. distort-agent lets no other node in before that is recorded.
func (f Local) replayOnce(ctx context.Context, device initiator.Device, t filesystem.Type, o filesystem.MountOptions) error {
	ref := f.Request.Publish.Attachment
	if ref.Name != identity.AttachmentName(f.UID) {
		return nil
	}
	record, err := f.Request.FormatRecord(ctx, f.Recorder)
	if err != nil || record.Recovered() {
		return err
	}
	if err := f.Filesystems.SetReadOnly(ctx, device.Path, false); err != nil {
		return err
	}
	if err := f.repair(ctx, device, t); err != nil {
		return err
	}
	if err := f.Filesystems.MountDevice(ctx, device.Path, device.Is, f.Path, t, o); err != nil {
		return err
	}
	if err := f.fill(ctx, device); err != nil {
		return err
	}
	if err := f.Filesystems.Unmount(ctx, f.Path); err != nil {
		return err
	}
	if err := f.Filesystems.SetReadOnly(ctx, device.Path, true); err != nil {
		return err
	}
	if !record.Finished() {
		record = f.Request.Publish.Recorded
	}
	record.RecoveredAt = f.Now()
	if err := f.Recorder.Save(ctx, ref, record); err != nil {
		return fmt.Errorf("%w: save it to attachment %s/%s: %w", formatonce.ErrRecord, ref.Namespace, ref.Name, err)
	}
	return nil
}

// mountReader mounts for reading from a device that takes no writes.
func (f Local) mountReader(ctx context.Context, device initiator.Device, t filesystem.Type, o filesystem.MountOptions) error {
	if err := f.Filesystems.SetReadOnly(ctx, device.Path, true); err != nil {
		return err
	}
	return f.Filesystems.MountDevice(ctx, device.Path, device.Is, f.Path, t, o)
}
