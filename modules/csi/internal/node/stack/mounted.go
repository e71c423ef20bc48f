package stack

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// mounted is what the layers files and nfs have in common: a mount at the staging path.
type mounted struct{ *Stack }

func (m mounted) observe(st *State) error {
	var here []filesystem.Mount
	var err error
	if m.path != "" {
		if here, err = m.Filesystems.MountsAt(m.path); err != nil {
			return err
		}
	}
	if st.atPath = len(here) > 0; !st.atPath {
		if here, err = m.users(st, ""); err != nil {
			return err
		}
		here = slices.DeleteFunc(here, func(mount filesystem.Mount) bool { return mount.DeviceNode() != "" })
	}
	if len(here) == 0 {
		if m.staged() {
			st.find(true, "NotMounted", "nothing is mounted at %s", m.path)
		}
		return nil
	}
	st.mount = here[len(here)-1]
	switch mount := st.mount; {
	case !m.servedAt(mount) && !st.has(mount.Number):
		if st.Away == nil {
			st.lost(mount)
		}
		if m.found && wasOurs(mount) && m.checkOwner(m.path, mount) == nil {
			st.fail("its filesystem is mounted from a device that is gone")
		}
	case slices.Contains(mount.SuperOptions, "shutdown"):
		st.find(true, "FilesystemShutDown", "the kernel has shut the filesystem down: %s", mount)
		st.fail("the kernel has shut its filesystem down")
	case mount.FailedReadOnly():
		st.find(false, "ReadOnlyFilesystem", "the kernel has made the filesystem read-only, as it does after an error: %s", mount)
		st.fail("the kernel has made its filesystem read-only after an error")
	}
	return nil
}

func (st *State) lost(m filesystem.Mount) {
	st.find(true, "LostDeviceMounted", "%s shows a device that is gone; the volume's is %s %s", m, st.Device.Name, st.Device.Number)
}

// wasOurs reports whether a mount is of a kind of device that a stack has.
func wasOurs(m filesystem.Mount) bool {
	name := filepath.Base(m.Source)
	return strings.HasPrefix(name, "nvme") || strings.HasPrefix(name, "dm-")
}

func (m mounted) publish(ctx context.Context, st *State, t Target) error {
	if !st.atPath || !m.servedAt(st.mount) && !st.has(st.mount.Number) {
		return errorf(ErrConflict, "volume %s is not mounted at %s", m.ID, m.path)
	}
	if err := m.Filesystems.MakeDir(t.Path); err != nil {
		return err
	}
	return m.Filesystems.Bind(ctx, m.path, t.Path, t.ReadOnly)
}

// ask adds what a filesystem says of itself. It tries a write if the kernel has counted errors, or if thorough.
func (s *Stack) ask(ctx context.Context, st *State, thorough bool) {
	if st.mount.Path == "" || slices.ContainsFunc(st.Findings, func(f Finding) bool { return f.Inaccessible }) {
		return
	}
	if _, err := s.usage(ctx, st.mount.Path); filesystem.Failed(err) {
		st.find(true, "FilesystemFailed", "%v", err)
		st.fail("its filesystem has failed: %v", err)
		return
	} else if err != nil {
		st.away("FilesystemFailed", errorf(ErrAway, "%v", err))
		return
	}
	count, err := s.Filesystems.Errors(st.mount)
	if err != nil {
		s.Log.Error(err, "the errors of a filesystem are not known", "mount", st.mount.Path)
	}
	if count > 0 {
		st.find(false, "FilesystemErrors",
			"the kernel has found %d errors in the filesystem and may refuse writes until it is mounted again; e2fsck repairs it: %s", count, st.mount)
	}
	// A write that waits for the storage could not be interrupted.
	if (count > 0 || thorough) && !s.dataset && s.probe(ctx, st) == nil {
		if err := s.patiently(ctx, func(ctx context.Context) error { return s.Filesystems.TryWrite(ctx, st.mount) }); filesystem.Failed(err) {
			st.fail("its filesystem takes no writes since an error: %v", err)
		}
	}
}

func (s *Stack) usage(ctx context.Context, path string) (u filesystem.Usage, err error) {
	err = s.patiently(ctx, func(ctx context.Context) (err error) {
		u, err = s.Filesystems.Usage(ctx, path)
		return err
	})
	return u, err
}
