// Package files has the top layers that are mounted: a filesystem on a device, and NFS.
package files

import (
	"context"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mounts"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Filesystems probes, formats, checks, mounts and grows; filesystem.Host is one.
type Filesystems interface {
	formatonce.Filesystems
	BlankFrom(ctx context.Context, device string, offset int64) (bool, error)
	mounts.Table
	MountDevice(ctx context.Context, device string, is func(blockdev.Number) bool, target string, t filesystem.Type, o filesystem.MountOptions) error
	MountNFS(ctx context.Context, server netip.Addr, export, target string, o filesystem.MountOptions) error
	Bind(ctx context.Context, source, target string, readOnly bool) error
	BindFiles(ctx context.Context, source, target string, readOnly bool) error
	SetReadOnly(ctx context.Context, device string, readOnly bool) error
	Abandon(ctx context.Context, path string) error
	Unmount(ctx context.Context, target string) error
	Quiesce(ctx context.Context, device string, is func(blockdev.Number) bool, dir string) error
	Check(ctx context.Context, device string, t filesystem.Type) error
	Repair(ctx context.Context, device string, t filesystem.Type) error
	Grow(ctx context.Context, m filesystem.Mount, deviceSize int64) (int64, error)
	Usage(ctx context.Context, path string) (filesystem.Usage, error)
	Errors(m filesystem.Mount) (int64, error)
	TryWrite(ctx context.Context, m filesystem.Mount) error
	MakeDir(path string) error
}

// Mounted is what Local and NFS have in common: a mount at the staging path.
type Mounted struct {
	layer.Volume
	Filesystems Filesystems
	Mounts      mounts.Finder
	Path        string
	// Stage is how far the stage has got. It is empty without a staging record.
	Stage staging.State
	// Request is zero outside of a stage and a publish.
	Request layer.Request
	// Patience is how long the filesystem may take to answer.
	Patience time.Duration
	Log      logr.Logger
}

// Observe implements layer.Layer.
func (m Mounted) Observe(st *layer.State) error {
	var here []filesystem.Mount
	var err error
	if m.Path != "" {
		if here, err = m.Mounts.MountsAt(m.Path); err != nil {
			return err
		}
	}
	if st.AtPath = len(here) > 0; !st.AtPath {
		if here, err = m.Mounts.Users(st, ""); err != nil {
			return err
		}
		here = slices.DeleteFunc(here, func(mount filesystem.Mount) bool { return mount.DeviceNode() != "" })
	}
	if len(here) == 0 {
		if m.Stage == staging.Staged {
			st.Find(true, "NotMounted", "nothing is mounted at %s", m.Path)
		}
		return nil
	}
	st.Mount = here[len(here)-1]
	switch mount := st.Mount; {
	case !m.ServedAt(mount) && !st.Has(mount.Number):
		if st.Away == nil {
			st.FindLost(mount)
		}
		if m.Stage != "" && wasOurs(mount) && m.Mounts.CheckOwner(m.Path, mount) == nil {
			st.Fail("its filesystem is mounted from a device that is gone")
		}
	case slices.Contains(mount.SuperOptions, "shutdown"):
		st.Find(true, "FilesystemShutDown", "the kernel has shut the filesystem down: %s", mount)
		st.Fail("the kernel has shut its filesystem down")
	case mount.FailedReadOnly():
		st.Find(false, "ReadOnlyFilesystem", "the kernel has made the filesystem read-only, as it does after an error: %s", mount)
		st.Fail("the kernel has made its filesystem read-only after an error")
	}
	return nil
}

// wasOurs reports whether a mount is of a kind of device that a stack has.
func wasOurs(m filesystem.Mount) bool {
	name := filepath.Base(m.Source)
	return strings.HasPrefix(name, "nvme") || strings.HasPrefix(name, "dm-")
}

// Publish implements layer.Top.
func (m Mounted) Publish(ctx context.Context, st *layer.State, t layer.Target) error {
	if !st.AtPath || !m.ServedAt(st.Mount) && !st.Has(st.Mount.Number) {
		return layer.Errorf(layer.ErrConflict, "volume %s is not mounted at %s", m.ID, m.Path)
	}
	if err := m.Filesystems.MakeDir(t.Path); err != nil {
		return err
	}
	if m.ServedAt(st.Mount) || m.Request.Context.ForNFSServer {
		return m.Filesystems.Bind(ctx, m.Path, t.Path, t.ReadOnly)
	}
	return m.Filesystems.BindFiles(ctx, m.Path, t.Path, t.ReadOnly)
}

// Ask adds what a filesystem says of itself. It tries a write if the kernel has counted errors, or if thorough.
// It does so only if the storage serves.
func (m Mounted) Ask(ctx context.Context, st *layer.State, thorough bool, serves func() bool) {
	if st.Mount.Path == "" || slices.ContainsFunc(st.Findings, func(f layer.Finding) bool { return f.Inaccessible }) {
		return
	}
	if _, err := m.Usage(ctx, st.Mount.Path); filesystem.Failed(err) {
		st.Find(true, "FilesystemFailed", "%v", err)
		st.Fail("its filesystem has failed: %v", err)
		return
	} else if err != nil {
		st.SetAway("FilesystemFailed", layer.Errorf(layer.ErrAway, "%v", err))
		return
	}
	count, err := m.Filesystems.Errors(st.Mount)
	if err != nil {
		m.Log.Error(err, "the errors of a filesystem are not known", "mount", st.Mount.Path)
	}
	if count > 0 {
		st.Find(false, "FilesystemErrors",
			"the kernel has found %d errors in the filesystem and may refuse writes until it is mounted again; e2fsck repairs it: %s", count, st.Mount)
	}
	// A write that waits for the storage could not be interrupted.
	if (count > 0 || thorough) && serves() {
		ctx, cancel := context.WithTimeout(ctx, m.Patience)
		defer cancel()
		if err := m.Filesystems.TryWrite(ctx, st.Mount); filesystem.Failed(err) {
			st.Fail("its filesystem takes no writes since an error: %v", err)
		}
	}
}

// Usage reports how full the filesystem at a path is.
func (m Mounted) Usage(ctx context.Context, path string) (filesystem.Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, m.Patience)
	defer cancel()
	return m.Filesystems.Usage(ctx, path)
}
