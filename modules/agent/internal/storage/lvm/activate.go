package lvm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/storage"
)

// uuidLength is that of LVM's UUIDs without dashes.
const uuidLength = 32

// errNotInPool: LVM lists a thin volume that the pool does not have, as after a kill inside lvcreate.
var errNotInPool = errors.New("the thin pool lacks a volume")

// mapping is a logical volume as the kernel has it.
type mapping struct {
	devmapper.Device
	active bool
	// stale is true if the volume is suspended, or does not map to its drive or pool.
	stale bool
	// suspendedPool and detachedPool are those two for the pool of a thin volume.
	suspendedPool, detachedPool bool
}

func (m mapping) usable() bool { return m.active && !m.stale && !m.suspendedPool && !m.detachedPool }

// poolParts end the names of the mappings of a thin pool, the upper one first.
var poolParts = []string{"-tpool", "_tdata", "_tmeta"}

func (s *session) mappingName(volume string) string { return devmapper.Name(s.group, volume) }

// mappings returns the names of all mappings of the drive's group.
func (s *session) mappings() ([]string, error) { return s.Mapper.Names(s.mappingName("")) }

// lookup reads the mapping of a logical volume, and checks those below it.
func (s *session) lookup(name string, thin bool) (mapping, error) {
	var m mapping
	var err error
	if m.Device, m.active, err = s.Mapper.Lookup(s.mappingName(name)); err != nil || !m.active {
		return m, err
	}
	m.stale = m.Suspended || len(m.Below) == 0 || !thin && !slices.Contains(m.Below, s.drive.Name)
	if !thin {
		return m, nil
	}
	for i, part := range poolParts {
		d, _, err := s.Mapper.Lookup(s.mappingName(poolName) + part)
		if err != nil {
			return m, err
		}
		m.suspendedPool = m.suspendedPool || d.Suspended
		m.detachedPool = m.detachedPool || i > 0 && !slices.Contains(d.Below, s.drive.Name)
	}
	return m, nil
}

// device describes a usable mapping.
func (s *session) device(name string, m mapping) (storage.Device, error) {
	uuids, ok := strings.CutPrefix(m.UUID, "LVM-")
	if !ok || len(uuids) != 2*uuidLength || !m.usable() {
		return storage.Device{}, fmt.Errorf("drive %q: the kernel does not show logical volume %s as active on it", s.drive.Serial, name)
	}
	return storage.Device{
		ID: uuids[uuidLength:], Name: name, StoreID: uuids[:uuidLength], StoreName: s.group,
		Path: m.Path, SizeBytes: m.SizeBytes, BlockBytes: s.drive.BlockBytes,
	}, nil
}

// current describes a logical volume as the kernel has it now.
func (s *session) current(name string, thin bool) (storage.Device, error) {
	m, err := s.lookup(name, thin)
	if err != nil {
		return storage.Device{}, err
	}
	return s.device(name, m)
}

// findInactive activates an existing volume. If the time runs out, the error tells a drive that is slow from one that hangs.
func (s *session) findInactive(ctx context.Context, uuid, name string, thin bool) (storage.Device, error) {
	before, err := s.mappings()
	if err != nil {
		return storage.Device{}, err
	}
	d, err := locked(ctx, s, func(ctx context.Context) (storage.Device, error) {
		_, found, err := s.existing(ctx, uuid, name, storage.ErrLost)
		if err != nil {
			return storage.Device{}, err
		}
		return s.activate(ctx, found, thin)
	})
	if errors.Is(err, context.DeadlineExceeded) {
		if now, _ := s.mappings(); len(now) > len(before) {
			err = fmt.Errorf("drive %q: %w", s.drive.Serial, storage.ErrActivating)
		}
	}
	return d, err
}

// activate makes the kernel map the volume as the metadata says, and reads that back.
func (s *session) activate(ctx context.Context, v volume, thin bool) (storage.Device, error) {
	m, err := s.lookup(v.name, thin)
	if err == nil && !m.active {
		failed := s.activateAll(ctx)
		if m, err = s.lookup(v.name, thin); !m.active && failed != nil {
			return storage.Device{}, failed
		}
	}
	switch {
	case err != nil:
	case m.detachedPool:
		m.stale, err = true, s.restartPool(ctx)
	case m.suspendedPool:
		err = s.resumePool()
	}
	if err == nil && (m.stale || m.SizeBytes != v.size) {
		_, err = s.lvm(ctx, "lvchange", "--refresh", "--", s.group+"/"+v.name)
	}
	if err != nil {
		return storage.Device{}, err
	}
	return s.verified(v, thin)
}

// activateAll activates all volumes at once: after a reboot each would read the whole metadata. LVM
// checks a thin pool with thin_check first, and skips snapshots.
func (s *session) activateAll(ctx context.Context) error {
	_, err := s.lvm(ctx, "vgchange", "--activate", "y", "--", s.group)
	switch {
	case err == nil:
	case strings.Contains(err.Error(), "Manual repair required"):
		return fmt.Errorf("%w: %w", storage.ErrDamaged, err)
	case strings.Contains(err.Error(), "No data available"):
		return fmt.Errorf("%w: %w", errNotInPool, err)
	}
	return err
}

// restartPool replaces the mappings of a pool whose drive was away. The kernel never revives a pool that
// has failed, and exports keep its volumes open. So those get a table that fails all I/O, which frees the
// pool, and each is refreshed when it is activated next.
func (s *session) restartPool(ctx context.Context) error {
	m, err := s.read(ctx)
	if err != nil {
		return err
	}
	var mapped []string
	for _, v := range m.volumes {
		switch _, found, err := s.Mapper.Lookup(s.mappingName(v.name)); {
		case err != nil:
			return err
		case found:
			mapped = append(mapped, s.mappingName(v.name))
		}
	}
	wipe := command.New("dmsetup", append([]string{"wipe_table", "--force", "--nolockfs", "--noudevsync", "--"}, mapped...)...)
	if _, err := s.Runner.Run(context.WithoutCancel(ctx), wipe); err != nil {
		return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	if err := s.unmapPool(ctx); err != nil {
		return err
	}
	return s.activateAll(ctx)
}

// unmapPool removes what there is of the pool's mappings. Unlike LVM it copes with missing ones.
func (s *session) unmapPool(ctx context.Context) error {
	for _, part := range append([]string{""}, poolParts...) {
		if err := s.Mapper.Remove(ctx, s.mappingName(poolName)+part); err != nil {
			return fmt.Errorf("drive %q: %w", s.drive.Serial, err)
		}
	}
	return nil
}

// unmapGroup removes all mappings of the drive's group. It neither reads nor needs the drive.
func (s *session) unmapGroup(ctx context.Context) error {
	names, err := s.mappings()
	if err != nil {
		return err
	}
	var failures []error
	for _, name := range names {
		if strings.HasPrefix(name, s.mappingName(poolName)) {
			continue // The pool is below the volumes, and goes after them.
		}
		escaped := strings.TrimPrefix(name, s.mappingName(""))
		volume := strings.ReplaceAll(escaped, "--", "-")
		failures = append(failures, s.Mapper.Deactivate(ctx, s.group, volume))
	}
	if err := errors.Join(failures...); err != nil {
		return err
	}
	if err := s.Mapper.Deactivate(ctx, s.group, poolName); err != nil {
		return err
	}
	return s.unmapPool(ctx)
}

// verified is current for a volume whose size, and UUID if set, are known.
func (s *session) verified(v volume, thin bool) (storage.Device, error) {
	d, err := s.current(v.name, thin)
	if err == nil && (d.SizeBytes != v.size || v.uuid != "" && d.ID != v.uuid) {
		return storage.Device{}, fmt.Errorf("drive %q: the kernel maps %s as %s with %d bytes, want %s with %d bytes", s.drive.Serial, v.name, d.ID, d.SizeBytes, v.uuid, v.size)
	}
	return d, err
}
