package lvm

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/storage"
)

// uuidLength is that of LVM's UUIDs without dashes.
const uuidLength = 32

// mapping is a logical volume as the kernel has it.
type mapping struct {
	devmapper.Device
	active bool
	// stale and stalePool are true if the volume, or its pool, is suspended or maps to a device that
	// is not the drive any more.
	stale, stalePool bool
}

func (m mapping) usable() bool { return m.active && !m.stale && !m.stalePool }

// lookup reads the mapping of a logical volume, and checks those below it.
func (s *session) lookup(name string, thin bool) (mapping, error) {
	var m mapping
	var err error
	if m.Device, m.active, err = s.Mapper.Lookup(s.group + "-" + strings.ReplaceAll(name, "-", "--")); err != nil || !m.active {
		return m, err
	}
	m.stale = m.Suspended || !thin && !slices.Contains(m.Below, s.drive.Name)
	if !thin {
		return m, nil
	}
	for _, part := range []string{"-tpool", "_tdata", "_tmeta"} {
		d, _, err := s.Mapper.Lookup(s.group + "-" + poolName + part)
		if err != nil {
			return m, err
		}
		m.stalePool = m.stalePool || d.Suspended || part != "-tpool" && !slices.Contains(d.Below, s.drive.Name)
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

// activate makes the kernel map the volume as the metadata says, and reads that back.
func (s *session) activate(ctx context.Context, v volume, thin bool) (storage.Device, error) {
	m, err := s.lookup(v.name, thin)
	if err == nil && !m.active {
		// All volumes at once: after a reboot each would read the whole metadata. LVM checks a thin
		// pool with thin_check first, and skips snapshots.
		_, failed := s.lvm(ctx, "vgchange", "--activate", "y", "--", s.group)
		if m, err = s.lookup(v.name, thin); !m.active && failed != nil {
			return storage.Device{}, failed
		}
	}
	if err == nil && m.stalePool {
		_, err = s.lvm(ctx, "lvchange", "--refresh", "--", s.group+"/"+poolName)
	}
	if err == nil && (m.stale || m.SizeBytes != v.size) {
		_, err = s.lvm(ctx, "lvchange", "--refresh", "--", s.group+"/"+v.name)
	}
	if err != nil {
		return storage.Device{}, err
	}
	return s.verified(v, thin)
}

// verified is current for a volume whose size, and UUID if set, are known.
func (s *session) verified(v volume, thin bool) (storage.Device, error) {
	d, err := s.current(v.name, thin)
	if err == nil && (d.SizeBytes != v.size || v.uuid != "" && d.ID != v.uuid) {
		return storage.Device{}, fmt.Errorf("drive %q: the kernel maps %s as %s with %d bytes, want %s with %d bytes", s.drive.Serial, v.name, d.ID, d.SizeBytes, v.uuid, v.size)
	}
	return d, err
}
