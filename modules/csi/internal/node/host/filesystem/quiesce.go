package filesystem

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Quiesce makes sure that the filesystem on a device, which was unmounted from dir, has
// written everything and writes no more.
//
// A container that was started with a host path above dir has its own copy of the mount, which
// keeps the filesystem alive. Removing a directory detaches what other mount namespaces have
// mounted on it, so dir is recreated. A filesystem that survives this, because somebody has a
// file open, is flushed and shut down.
func (h *Host) Quiesce(ctx context.Context, device string, is func(blockdev.Number) bool, dir string) error {
	if claimed, err := h.claimed(ctx, device); err != nil || !claimed {
		return err
	}
	if err := h.calls.Do(ctx, "replace "+dir, func() error { return h.replaceDir(dir) }); err != nil {
		return fmt.Errorf("detach the copies of the mount at %s: %w", dir, err)
	}
	if claimed, err := h.claimed(ctx, device); err != nil || !claimed {
		return err
	}
	content, err := h.Probe(ctx, device)
	if err != nil {
		return err
	}
	t := Type(content.Type)
	if t != Ext4 && t != XFS {
		return nil // what claims the device is no filesystem of ours
	}
	// A second mount shares the living filesystem, unless that is read-only and so at rest.
	if err := h.MountDevice(ctx, device, is, dir, t, MountOptions{}); errors.Is(err, unix.EBUSY) || errors.Is(err, unix.EACCES) {
		return nil
	} else if err != nil {
		return err
	}
	err = h.calls.Do(ctx, "shut down "+dir, func() error { return h.mounter.Shutdown(dir) })
	if err != nil && !errors.Is(err, unix.EIO) { // EIO: the kernel has shut it down
		return fmt.Errorf("shut down the filesystem on %s, which another mount namespace keeps alive: %w", device, err)
	}
	return h.Unmount(ctx, dir)
}

// claimed reports whether a filesystem, or anything else, has the device for itself.
func (h *Host) claimed(ctx context.Context, device string) (bool, error) {
	err := h.calls.Do(ctx, "claim "+device, func() error {
		claim, err := h.devices.OpenExclusive(device)
		if err != nil {
			return err
		}
		return claim.Close()
	})
	if errors.Is(err, unix.EBUSY) {
		return true, nil
	}
	return false, err
}

// replaceDir leaves a directory alone that has entries.
func (h *Host) replaceDir(dir string) error {
	mode := fs.FileMode(dirMode)
	if info, err := os.Lstat(dir); err == nil {
		mode = info.Mode().Perm()
	}
	switch err := h.mounter.RemoveMountpoint(dir); {
	case errors.Is(err, unix.ENOTEMPTY):
		return nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return os.MkdirAll(dir, mode)
}

// Flush writes what this host has cached of a raw device, and makes the device's own cache durable.
func (h *Host) Flush(ctx context.Context, device string) error {
	if err := h.calls.Do(ctx, "flush "+device, func() error { return h.devices.Flush(device) }); err != nil {
		return fmt.Errorf("flush %s: %w", device, err)
	}
	return nil
}
