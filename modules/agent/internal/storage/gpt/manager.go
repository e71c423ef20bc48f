// Package gpt cuts drives into GPT partitions. sfdisk writes the first table, and package ondisk
// each change of it.
//
// What keeps it safe:
//   - a drive is changed only when a probe that began after the call shows nothing but a
//     whole table with the GUID that belongs to its serial number;
//   - a partition is found by its unique GUID only;
//   - every change is read back, and what else is in the table must be unchanged;
//   - a region is zeroed before its entry is removed, and before an entry covers it
//     unless the drive's clean map has it (see cleanMap);
//   - an entry shrinks while its region is zeroed from the end to the start, so
//     that a deletion that was cut off goes on where it was.
package gpt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/steps"
	"github.com/distort-io/distort/modules/api/capacity"
)

// Prober says what is on a drive.
type Prober interface {
	Probe(ctx context.Context, d inventory.Drive) media.Finding
}

// Kernel is what the kernel knows of a block device.
type Kernel interface {
	// Partitions returns the kernel's partitions of a drive: those of these numbers, or all.
	Partitions(device string, numbers ...int) ([]inventory.Partition, error)
	// UsesNow returns what uses a drive or partition, exports excluded.
	UsesNow(device string) ([]inventory.Use, error)
}

// Blocks reads and zeroes block devices.
type Blocks interface {
	Number(path string) (inventory.DevNum, error)
	IsZero(ctx context.Context, path string, offset, length int64) (bool, error)
	Read(path string, offset int64, n int) ([]byte, error)
	Writer(path string) (blockdev.Writer, error)
}

// Tables reads and changes partition tables, and the kernel's copy of them.
type Tables interface {
	Table(d inventory.Drive) (ondisk.Table, error)
	SetEntries(w blockdev.Writer, d inventory.Drive, entries ...ondisk.Entry) error
	TellKernel(d inventory.Drive, c ondisk.Change, e ondisk.Entry) error
}

// Config is what a Manager needs. The interfaces are required.
type Config struct {
	Runner command.Runner
	Prober Prober
	Kernel Kernel
	Blocks Blocks
	Tables Tables
	// Wait sleeps for d or until ctx ends; nil means a timer.
	Wait func(ctx context.Context, d time.Duration) error
	// Step is how many bytes are zeroed between two checks of the deadline, a multiple of
	// capacity.Unit; 0 means 1 GiB, and more while the drive is quick.
	Step int64
	// Patience is how long a call zeroes before it records its progress and returns; 0
	// means 10 seconds.
	Patience time.Duration
	// Linger is how long a drive with partitions stays open after a change.
	Linger time.Duration
}

const (
	defaultStep     = 1 << 30
	defaultPatience = 10 * time.Second
)

// Manager is a Partitioner for GPT partitions.
type Manager struct {
	run    command.Runner
	prober Prober
	kernel Kernel
	blocks Blocks
	tables Tables
	wait   func(context.Context, time.Duration) error
	pace   blockdev.Pace

	patience time.Duration
	// locks are those of drives, by serial number; volumes those of single volumes.
	locks, volumes *lock.Locks
	reserved       reservations
	writers        writers

	// Calls that wait for a drive's lock take each step together: with one read of the drive, and one write of its table.
	allocations *lock.Queue[inventory.Drive, allocation, allocated]
	withdrawals *lock.Queue[inventory.Drive, *work, withdrawn]
	releases    *lock.Queue[inventory.Drive, release, struct{}]
	listings    func(context.Context, inventory.Drive) ([]drive.Volume, error)

	mu      sync.Mutex
	changes map[string]uint64
}

var _ Partitioner = (*Manager)(nil)

// New returns a Manager.
func New(c Config) (*Manager, error) {
	if c.Runner == nil || c.Prober == nil || c.Kernel == nil || c.Blocks == nil || c.Tables == nil {
		return nil, errors.New("gpt manager: runner, prober, kernel, blocks and tables must all be set")
	}
	wait := c.Wait
	if wait == nil {
		wait = steps.Wait
	}
	pace := blockdev.GrowingPace(defaultStep)
	if c.Step != 0 {
		pace = blockdev.FixedPace(c.Step)
	}
	if c.Step < 0 || c.Step%capacity.Unit != 0 {
		return nil, fmt.Errorf("gpt manager: step %d: must be a positive multiple of %d bytes", c.Step, capacity.Unit)
	}
	m := &Manager{
		run: c.Runner, prober: c.Prober, kernel: c.Kernel, blocks: c.Blocks, tables: c.Tables, wait: wait, pace: pace,
		writers:  writers{blocks: c.Blocks, linger: c.Linger, open: map[device]*sharedWriter{}},
		patience: cmp.Or(c.Patience, defaultPatience),
		locks:    lock.New("drive"), volumes: lock.New("volume of drive"), changes: map[string]uint64{},
	}
	serial := func(d inventory.Drive) string { return d.Serial }
	m.allocations = lock.NewQueue(m.locks, serial, m.allocateAll)
	m.withdrawals = lock.NewQueue(m.locks, serial, m.withdrawAll)
	m.releases = lock.NewQueue(m.locks, serial, m.releaseAll)
	m.listings = lock.Share(m.locks, serial, m.list)
	return m, nil
}

// Init implements Partitioner.
func (m *Manager) Init(ctx context.Context, d inventory.Drive) error {
	if err := checkDrive(d); err != nil {
		return err
	}
	return m.onVolume(ctx, d, "", func(ctx context.Context, w *work) error {
		return w.locked(ctx, func() error { return w.init(ctx) })
	})
}

func (w *work) init(ctx context.Context) error {
	m, d := w.Manager, w.drive
	found := m.prober.Probe(ctx, d)
	switch found.Verdict {
	case media.Distort:
		if !found.Enlarged {
			return nil
		}
		t, err := w.read(ctx, d)
		if err == nil {
			_, err = w.setEntries(ctx, t)
		}
		return err
	case media.Blank:
		if d.IsPartition {
			return fmt.Errorf("%w: drive %q is a partition, and can only hold volumes of LVM", storage.ErrInvalid, d.Serial)
		}
	default:
		return refusal(d, found)
	}
	if err := m.checkUnused(d); err != nil {
		return err
	}
	// A map may be left from before the drive was wiped and used by somebody else.
	stale, err := m.readMap(d, table{})
	if err != nil {
		return err
	}
	if err := w.writeMap(table{}, stale, cleanMap{}); err != nil {
		return err
	}
	// An unknown old signature is never wiped: there is none, and never means never.
	cmd := command.New("sfdisk", "--no-reread", "--no-tell-kernel", "--wipe", "never", "--quiet", "--", d.Path).
		WithStdin("label: gpt\nlabel-id: " + d.DiskGUID() + "\n")
	if _, err := m.run.Run(ctx, cmd); err != nil {
		return fmt.Errorf("drive %q: write partition table: %w", d.Serial, err)
	}
	if found := m.prober.Probe(ctx, d); found.Verdict != media.Distort {
		return fmt.Errorf("after the table was written: %w", refusal(d, found))
	}
	return nil
}

// checkUnused comes before each write to a drive without volumes, which somebody else may have begun to use.
func (m *Manager) checkUnused(d inventory.Drive) error {
	uses, err := m.kernel.UsesNow(d.Name)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	if len(uses) > 0 {
		return fmt.Errorf("drive %q: %w: %s", d.Serial, storage.ErrBusy, uses[0])
	}
	return nil
}

var errVolumeGroup = storage.Mark(storage.ErrBusy, errors.New("it has DISTORT's volume group, and keeps that layout until its last logical volume is gone"))

// refusal is the error for a drive that must not be changed.
func refusal(d inventory.Drive, f media.Finding) error {
	switch f.Verdict {
	case media.Blank:
		return fmt.Errorf("drive %q: %w", d.Serial, ErrNotInitialised)
	case media.Foreign, media.Blobstore:
		return fmt.Errorf("drive %q: %w: %s", d.Serial, storage.ErrForeign, f.Message)
	case media.VolumeGroup:
		return fmt.Errorf("drive %q: %w", d.Serial, errVolumeGroup)
	case media.Unreadable:
		return fmt.Errorf("drive %q: %w", d.Serial, f.Err)
	default:
		return fmt.Errorf("drive %q: %w: %s", d.Serial, storage.ErrDamaged, f.Message)
	}
}

// List implements Partitioner. Partitions that DISTORT did not make are
// left out.
func (m *Manager) List(ctx context.Context, d inventory.Drive) ([]drive.Volume, error) {
	if err := checkDrive(d); err != nil {
		return nil, err
	}
	return m.listings(ctx, d)
}

func (m *Manager) list(ctx context.Context, d inventory.Drive) (out []drive.Volume, _ error) {
	t, err := m.readProbed(ctx, d)
	if err != nil {
		return nil, err
	}
	parts, err := m.kernel.Partitions(d.Name)
	if err != nil {
		return nil, fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	known, err := m.readMap(d, t)
	if err != nil {
		return nil, err
	}
	for _, e := range t.entries {
		if !e.ours() {
			continue
		}
		v := e.volume()
		v.Zeroed = slices.Contains(known.zeroed, e.UUID)
		if p, ok := find(parts, e); ok {
			v.DevicePath, v.Dev = p.Path, p.Dev
		}
		out = append(out, v)
	}
	return out, nil
}
