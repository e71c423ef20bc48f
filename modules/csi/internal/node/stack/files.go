package stack

import (
	"context"
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
)

// files is the ext4 or xfs on a device.
type files struct{ mounted }

func (f files) up(ctx context.Context, st *State) error {
	r, device := f.request, st.Device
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
	mount := func() error { return f.Filesystems.MountDevice(ctx, device.Path, device.Is, f.path, t, options) }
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
func (f files) mountsOf(device initiator.Device) (found []filesystem.Mount, err error) {
	all, err := f.Filesystems.Mounts()
	for _, m := range all {
		if device.Is(m.Number) {
			found = append(found, m)
		}
	}
	return found, err
}

// format returns the type of the filesystem, which it creates if the volume never had one.
func (f files) format(ctx context.Context, st *State, mounts []filesystem.Mount) (filesystem.Type, error) {
	r, p := f.request, f.request.Publish
	request := formatonce.Request{
		Device: st.Device.Path, Type: r.FSType, UUID: p.FilesystemUUID, Zeroed: p.Zeroed, Imported: p.Imported, Adopt: p.Adopt, Attachment: p.Attachment, Recorded: p.Recorded,
		Options: func(t filesystem.Type) ([]string, error) { return r.Context.MkfsArguments(string(t)) },
	}
	if r.ReadOnly {
		request.NeverFormat = "the volume is read by many nodes"
	} else if len(mounts) > 0 {
		request.NeverFormat = fmt.Sprintf("it is mounted at %s", mounts[0].Path)
	}
	if st.encrypted {
		request.Unwritten = func(ctx context.Context) (bool, error) {
			return f.Filesystems.BlankFrom(ctx, st.namespace.Path, luks.HeaderSize)
		}
	}
	return f.formatter.Ensure(ctx, request)
}

// repair makes the safe repairs. Where they are not enough, the kernel decides whether it mounts.
func (f files) repair(ctx context.Context, device initiator.Device, t filesystem.Type) error {
	if err := f.Filesystems.Repair(ctx, device.Path, t); err != nil {
		f.Log.Error(err, "the filesystem was not repaired, and is mounted as it is", "volume", f.ID)
	}
	return ctx.Err()
}

// check looks for damage. It mounts and unmounts first, which replays the journal. A volume that is
// staged or published already was checked then.
func (f files) check(ctx context.Context, device initiator.Device, t filesystem.Type, mount func() error) error {
	here, err := f.Filesystems.MountsAt(f.path)
	if err != nil {
		return err
	}
	all, err := f.mountsOf(device)
	if err != nil || len(all) > len(here) || len(here) > 0 && f.staged() {
		return err
	}
	if err := mount(); err != nil {
		return err
	}
	if err := f.Filesystems.Unmount(ctx, f.path); err != nil {
		return err
	}
	return f.Filesystems.Check(ctx, device.Path, t)
}

// fill grows a filesystem that is smaller than its device: the volume may have been expanded while no
// node had it, or be a copy of a smaller one. One that cannot grow still has its data, and is used.
func (f files) fill(ctx context.Context, device initiator.Device) error {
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
func (f files) writable(device initiator.Device) (filesystem.Mount, bool, error) {
	mounts, err := f.mountsOf(device)
	for _, m := range mounts {
		if m.Root == "/" && !m.ReadOnly() {
			return m, true, nil
		}
	}
	return filesystem.Mount{}, false, err
}

func (f files) expand(ctx context.Context, st *State, _ int64) error {
	m, found, err := f.writable(st.Device)
	if err != nil {
		return err
	}
	if !found {
		return errorf(ErrConflict, "the filesystem of volume %s is mounted read-only and cannot be expanded: %s", f.ID, st.mount)
	}
	_, err = f.Filesystems.Grow(ctx, m, st.Device.Size)
	if count, _ := f.Filesystems.Errors(m); errors.Is(err, filesystem.ErrNotGrown) && count > 0 {
		err = fmt.Errorf("%w; it has noted errors, and is repaired and expanded when its pods have stopped and start again", err)
	}
	return err
}

func (f files) flush(ctx context.Context, st *State) error {
	if err := f.Filesystems.Unmount(ctx, f.path); err != nil {
		return err
	}
	return f.flushDevice(ctx, st, func(ctx context.Context) error {
		return f.Filesystems.Quiesce(ctx, st.Device.Path, st.Device.Is, f.path)
	})
}

func (f files) down(ctx context.Context) error { return f.Filesystems.Unmount(ctx, f.path) }
