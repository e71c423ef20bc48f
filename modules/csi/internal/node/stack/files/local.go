package files

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Local is the ext4 or xfs on a device.
type Local struct {
	Mounted
	Link      layer.Holder
	Formatter *formatonce.Formatter
	Recorder  formatonce.Recorder
	Now       func() time.Time
}

var _ layer.Top = Local{}

// Up implements layer.Layer.
func (f Local) Up(ctx context.Context, st *layer.State) error {
	r, device := f.Request, st.Device
	mounts, err := f.mountsOf(device)
	if err != nil {
		return err
	}
	t, err := f.format(ctx, st, mounts)
	if err != nil {
		return err
	}
	options, err := filesystem.ParseMountOptions(t, r.MountFlags)
	if err != nil {
		return err
	}
	mount := func() error { return f.Filesystems.MountDevice(ctx, device.Path, device.Is, f.Path, t, options) }
	if r.ReadOnly {
		err = f.replayOnce(ctx, device, t, options.Writable())
		mount = func() error { return f.mountReader(ctx, device, t, options.ReadOnly()) }
	} else if len(mounts) == 0 {
		err = f.repair(ctx, device, t)
	}
	if err == nil && r.Context.CheckFilesystem {
		err = f.check(ctx, device, t, mount)
	}
	if err != nil {
		return err
	}
	if err := mount(); err != nil || r.Publish.Imported {
		return err
	}
	return f.fill(ctx, device)
}

// mountsOf lists the mounts of the filesystem on a device.
func (f Local) mountsOf(device initiator.Device) (found []filesystem.Mount, err error) {
	all, err := f.Filesystems.Mounts()
	for _, m := range all {
		if device.Is(m.Number) {
			found = append(found, m)
		}
	}
	return found, err
}

// format returns the type of the filesystem, which it creates if the volume never had one.
func (f Local) format(ctx context.Context, st *layer.State, mounts []filesystem.Mount) (filesystem.Type, error) {
	r, p := f.Request, f.Request.Publish
	request := formatonce.Request{
		Device: st.Device.Path, Type: r.FSType, UUID: p.FilesystemUUID, Zeroed: p.Zeroed, Imported: p.Imported, Adopt: p.Adopt, Attachment: p.Attachment, Recorded: p.Recorded,
		// xfs would pad each write of its log to the chunk size of the guard's array, for the life of the filesystem.
		Options: func(t filesystem.Type) ([]string, error) { return r.Context.MkfsArguments(string(t)) },
	}
	if r.ReadOnly {
		request.NeverFormat = "the volume is read by many nodes"
	} else if len(mounts) > 0 {
		request.NeverFormat = fmt.Sprintf("it is mounted at %s", mounts[0].Path)
	}
	if st.Encrypted {
		request.Unwritten = func(ctx context.Context) (bool, error) {
			return f.Filesystems.BlankFrom(ctx, st.Namespace.Path, luks.HeaderSize)
		}
	}
	return f.Formatter.Ensure(ctx, request)
}

// repair makes the safe repairs. Where they are not enough, the kernel decides whether it mounts.
func (f Local) repair(ctx context.Context, device initiator.Device, t filesystem.Type) error {
	if err := f.Filesystems.Repair(ctx, device.Path, t); err != nil {
		f.Log.Error(err, "the filesystem was not repaired, and is mounted as it is", "volume", f.ID)
	}
	return ctx.Err()
}

// check looks for damage. It mounts and unmounts first, which replays the journal. A volume that is
// staged or published already was checked then.
func (f Local) check(ctx context.Context, device initiator.Device, t filesystem.Type, mount func() error) error {
	here, err := f.Filesystems.MountsAt(f.Path)
	if err != nil {
		return err
	}
	all, err := f.mountsOf(device)
	if err != nil || len(all) > len(here) || len(here) > 0 && f.Stage == staging.Staged {
		return err
	}
	if err := mount(); err != nil {
		return err
	}
	if err := f.Filesystems.Unmount(ctx, f.Path); err != nil {
		return err
	}
	return f.Filesystems.Check(ctx, device.Path, t)
}

// fill grows a filesystem that is smaller than its device: the volume may have been expanded while no
// node had it, or be a copy of a smaller one. One that cannot grow still has its data, and is used.
func (f Local) fill(ctx context.Context, device initiator.Device) error {
	m, found, err := f.writable(device)
	if err != nil || !found {
		return err
	}
	if _, err = f.Filesystems.Grow(ctx, m, device.Size); errors.Is(err, filesystem.ErrNotGrown) {
		f.Log.Error(err, "the filesystem keeps its size", "volume", f.ID)
		return ctx.Err()
	}
	return err
}

// writable is a mount through which the filesystem can be changed; false when it is mounted read-only, or not at all.
func (f Local) writable(device initiator.Device) (filesystem.Mount, bool, error) {
	mounts, err := f.mountsOf(device)
	for _, m := range mounts {
		if m.Root == "/" && !m.ReadOnly() {
			return m, true, nil
		}
	}
	return filesystem.Mount{}, false, err
}

// Expand implements layer.Layer.
func (f Local) Expand(ctx context.Context, st *layer.State, _ int64) error {
	m, found, err := f.writable(st.Device)
	if err != nil {
		return err
	}
	if !found {
		return layer.Errorf(layer.ErrConflict, "the filesystem of volume %s is mounted read-only and cannot be expanded: %s", f.ID, st.Mount)
	}
	_, err = f.Filesystems.Grow(ctx, m, st.Device.Size)
	if count, _ := f.Filesystems.Errors(m); errors.Is(err, filesystem.ErrNotGrown) && count > 0 {
		err = fmt.Errorf("%w; it has noted errors, and is repaired and expanded when its pods have stopped and start again", err)
	}
	return err
}

// Flush implements layer.Top.
func (f Local) Flush(ctx context.Context, st *layer.State) error {
	if err := f.Filesystems.Unmount(ctx, f.Path); err != nil {
		return err
	}
	return layer.FlushDevice(ctx, f.Link, f.Log.WithValues("volume", f.ID), st, func(ctx context.Context) error {
		return f.Filesystems.Quiesce(ctx, st.Device.Path, st.Device.Is, f.Path)
	})
}

// Down implements layer.Layer.
func (f Local) Down(ctx context.Context) error { return f.Filesystems.Unmount(ctx, f.Path) }
