// Package lvm stores volumes as logical volumes of LVM, in one volume group on each drive: linear
// ones, or thin ones in a pool.
//
// What keeps it safe:
//   - lvm runs only on a drive whose label has the UUID that belongs to its serial number, and
//     sees no other device, so neither the host's groups nor those inside volumes exist for it;
//   - the group has a system ID of its own, which makes it foreign to the host's LVM;
//   - every change starts from metadata that was found current under the drive's lock;
//   - a linear volume only gets extents that were zeroed before, and a thin pool zeroes each block
//     that it hands out;
//   - lvm is never killed at a deadline, because it suspends devices while it works. What a
//     crash has left halfway is undone before the next change; see settle.
package lvm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Mapper is the kernel's device mapper; see devmapper.Host.
type Mapper interface {
	Lookup(name string) (devmapper.Device, bool, error)
	Names(prefix string) ([]string, error)
	Holds(device string) bool
	Loaded(module string) bool
	RemoveLinks(group string) error
	ClearInactive(prefix string) error
	Resume(prefix string) error
	Remove(ctx context.Context, name string) error
	Deactivate(ctx context.Context, group, volume string) error
}

// Prober says what is on a drive.
type Prober interface {
	Probe(ctx context.Context, d inventory.Drive) media.Finding
}

// Tables hands over drives that are blank or have an empty partition table; see gpt.Manager.Replace.
type Tables interface {
	Replace(ctx context.Context, d inventory.Drive, format func() error) error
}

// Blocks reads and zeroes drives.
type Blocks interface {
	Read(path string, offset int64, n int) ([]byte, error)
	IsZero(ctx context.Context, path string, offset, length int64) (bool, error)
	Writer(path string) (blockdev.Writer, error)
}

// Config is what a Host needs. All fields but Step and Patience are required.
type Config struct {
	Runner command.Runner
	Mapper Mapper
	Prober Prober
	Tables Tables
	Blocks Blocks
	// LockDir is a folder for the lock files of lvm.
	LockDir string
	// Step is how many bytes are zeroed between two checks of the time; 0 means 256 MiB, and more
	// while the drive is quick.
	Step int64
	// Patience is how long a call zeroes before it returns storage.ErrZeroing; 0 means 10
	// seconds. It unlocks the drive after each tenth of that.
	Patience time.Duration
}

// Host is LVM on a node. Both drivers share one.
type Host struct {
	Config
	// locks are for changes. With listings, a drive that hangs collects no further programs.
	locks, listings *lock.Locks
	removals        *lock.Queue[inventory.Drive, removal, bool]

	mu     sync.Mutex
	drives map[string]*driveState
}

// driveState is what this process knows of a drive.
type driveState struct {
	changes uint64 // under Host.mu
	// settled is false, under Host.mu, while an lvm may have ended in the middle of a change.
	settled bool
	cached  cached // under Host.mu
	// clean was zeroed by this process and not handed out since. It is guarded by the drive's lock.
	clean extent.Set
	// cleanIn is the group that clean belongs to.
	cleanIn string
}

// New returns a Host.
func New(c Config) (*Host, error) {
	if c.Runner == nil || c.Mapper == nil || c.Prober == nil || c.Tables == nil || c.Blocks == nil || c.LockDir == "" {
		return nil, errors.New("lvm: runner, mapper, prober, tables, blocks and lock folder must all be set")
	}
	c.Patience = cmp.Or(c.Patience, 10*time.Second)
	h := &Host{Config: c, locks: lock.New("volume group of drive"), listings: lock.New("listing of drive"), drives: map[string]*driveState{}}
	h.removals = lock.NewQueue(h.locks, func(d inventory.Drive) string { return d.Serial }, h.removeAll)
	return h, nil
}

// Managers are the volume managers whose kernel modules are loaded.
func (h *Host) Managers() []v1alpha1.VolumeManager {
	switch {
	case h.Mapper.Loaded("dm_thin_pool"):
		return []v1alpha1.VolumeManager{v1alpha1.VolumeManagerLVM, v1alpha1.VolumeManagerLVMThin}
	case h.Mapper.Loaded("dm_mod"):
		return []v1alpha1.VolumeManager{v1alpha1.VolumeManagerLVM}
	}
	return nil
}

// state calls use with the drive's state, under Host.mu.
func (h *Host) state(serial string, use func(*driveState)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.drives[serial] == nil {
		h.drives[serial] = &driveState{}
	}
	use(h.drives[serial])
}

// session is the work on one drive.
type session struct {
	*Host
	drive inventory.Drive
	// group is the name of the drive's volume group.
	group string
	// unlocked makes lvm read without its lock of the group, which would delay changes.
	unlocked bool
}

func (h *Host) on(d inventory.Drive) *session {
	return &session{Host: h, drive: d, group: d.VolumeGroup()}
}

// locked runs do as the only change of the drive.
func locked[T any](ctx context.Context, s *session, do func(context.Context) (T, error)) (T, error) {
	return lock.With(ctx, s.locks, s.drive.Serial, func(ctx context.Context) (T, error) {
		if err := s.settle(ctx); err != nil {
			return *new(T), err
		}
		return do(ctx)
	})
}

// settings replace those of lvm.conf. The container has neither udev nor dmeventd, so lvm makes
// device nodes itself. Each drive has its own lock files: one that hangs holds up no other.
const settings = `devices{use_devicesfile=0 obtain_device_list_from_udev=0 hints="none" md_component_detection=0 multipath_component_detection=0} ` +
	`global{locking_dir=%q system_id_source="lvmlocal" notify_dbus=0 use_lvmpolld=0} local{system_id="distort"} ` +
	`activation{udev_sync=0 udev_rules=0 monitoring=0 error_when_full=1} backup{backup=0 archive=0} report{time_format="%%s"}`

// lvm runs a command that sees only the drive.
func (s *session) lvm(ctx context.Context, name string, args ...string) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("drive %q: %s: %w", s.drive.Serial, name, context.Cause(ctx))
	}
	common := []string{name, "--devices", s.drive.Path, "--config", fmt.Sprintf(settings, filepath.Join(s.LockDir, s.group))}
	if s.unlocked {
		common = append(common, "--nolocking")
	}
	res, err := s.Runner.Run(context.WithoutCancel(ctx), command.New("lvm", append(common, args...)...))
	var exit *command.ExitError
	if errors.As(err, &exit) {
		exit.Cmd = name + " " + strings.Join(args, " ") // without the settings
	}
	if err != nil {
		s.state(s.drive.Serial, func(d *driveState) { d.settled, d.cached = false, cached{} })
		return nil, fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	return res.Stdout, nil
}

// change runs a command that may change the metadata.
func (s *session) change(ctx context.Context, name string, args ...string) error {
	defer s.state(s.drive.Serial, func(d *driveState) { d.changes++ })
	_, err := s.lvm(ctx, name, args...)
	if err != nil && s.undoHalfTransaction(ctx, err) {
		_, err = s.lvm(ctx, name, args...)
	}
	return err
}
