package lvm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Driver is the storage driver of volume manager lvm, and most of Thin.
type Driver struct {
	cache  client.Reader
	drives inventory.Drives
	host   *Host
	thin   bool
}

var _ drive.Driver = (*Driver)(nil)

// NewDriver returns the driver of linear volumes. The cache has objects.Indexes.
func NewDriver(cache client.Reader, drives inventory.Drives, host *Host) *Driver {
	return &Driver{cache: cache, drives: drives, host: host}
}

func nameOf(v v1alpha1.Slice) string { return medium.Name(v) }

func idOf(v v1alpha1.Slice) string { return drive.RecordedID(drive.Partition(v)) }

// Drive implements drive.Driver.
func (l *Driver) Drive(ctx context.Context, serial string) (inventory.Drive, error) {
	return drive.OfKernel(l.drives.Scan(ctx), serial)
}

func (l *Driver) open(ctx context.Context, v v1alpha1.Slice) (*session, error) {
	d, err := l.Drive(ctx, drive.Serial(v))
	return l.host.on(d), err
}

// withOrigin completes a device with what follows from its volume.
func withOrigin(v v1alpha1.Slice, d storage.Device) storage.Device {
	d.Zeroed = d.ID != "" && v.GetSource() == v1alpha1.VolumeSource{}
	return d
}

// Find implements storage.Driver. It starts no program and takes no lock for a volume that is active.
func (l *Driver) Find(ctx context.Context, v v1alpha1.Slice) (storage.Device, error) {
	s, err := l.open(ctx, v)
	if err != nil {
		return storage.Device{}, err
	}
	d, err := s.current(nameOf(v), l.thin)
	if err != nil || d.ID != idOf(v) {
		d, err = s.findInactive(ctx, idOf(v), nameOf(v), l.thin)
	}
	return withOrigin(v, d), err
}

// readOrEmpty is readChecked, for which a drive without a group and without foreign data has no volumes.
func (s *session) readOrEmpty(ctx context.Context) (*metadata, error) {
	m, err := s.readChecked(ctx)
	if !errors.Is(err, errNoLabel) {
		return m, err
	}
	switch found := s.Prober.Probe(ctx, s.drive); found.Verdict {
	case media.Blank, media.Distort, media.Damaged:
		return &metadata{}, nil
	default:
		return nil, found.Refusal(s.drive.Serial)
	}
}

// existing reads the metadata and finds a logical volume in it. Without one the error is absent.
func (s *session) existing(ctx context.Context, uuid, name string, absent error) (*metadata, volume, error) {
	m, err := s.readOrEmpty(ctx)
	if err != nil {
		return nil, volume{}, err
	}
	v, ok := m.find(uuid, name)
	if !ok {
		return m, v, fmt.Errorf("%w: drive %q has no logical volume %s %s", absent, s.drive.Serial, name, uuid)
	}
	return m, v, nil
}

// Create implements storage.Driver. The drive must be blank, or hold no volume of another manager.
func (l *Driver) Create(ctx context.Context, v v1alpha1.Slice, from *objects.Source) (storage.Device, error) {
	if from != nil {
		return storage.Device{}, fmt.Errorf("restoring or cloning a linear logical volume is %w", storage.ErrUnsupported)
	}
	return l.create(ctx, v, v1alpha1.VolumeManagerLVM, func(ctx context.Context, s *session, m *metadata) (volume, error) {
		extents, err := s.allocate(ctx, m, v.GetSize())
		if err != nil {
			return volume{}, err
		}
		args := append(identify(nameOf(v), medium.LabelOf(v)), "--size", bytesArg(v.GetSize()), "--zero", "n", "--wipesignatures", "n", "--yes", "--", s.group)
		return volume{size: v.GetSize(), extents: extents}, s.change(ctx, "lvcreate", append(args, s.operands(extents)...)...)
	})
}

// identify returns the options of lvcreate that name a logical volume and its object.
func identify(name string, l medium.Label) []string {
	return []string{"--name", name, "--addtag", uidTag + string(l.UID), "--addtag", labelTag + l.String()}
}

// create calls add, which returns size and extents of what it has created, unless the volume exists.
func (l *Driver) create(ctx context.Context, v v1alpha1.Slice, manager v1alpha1.VolumeManager, add func(context.Context, *session, *metadata) (volume, error)) (storage.Device, error) {
	s, err := l.open(ctx, v)
	if err != nil {
		return storage.Device{}, err
	}
	d, err := patiently(ctx, s, func(ctx context.Context) (storage.Device, error) {
		m, err := s.ensureGroup(ctx, manager)
		if err != nil {
			return storage.Device{}, err
		}
		if found, ok := m.find("", nameOf(v)); ok {
			d, err := s.activate(ctx, found, l.thin)
			if !l.thin || !errors.Is(err, errNotInPool) {
				return d, err
			}
			if err := s.change(ctx, "lvremove", "--yes", "--", s.group+"/"+found.name); err != nil {
				return storage.Device{}, err
			}
			if m, err = s.read(ctx); err != nil {
				return storage.Device{}, err
			}
		}
		created, err := add(ctx, s, m)
		if err != nil {
			return storage.Device{}, err
		}
		created.name, created.label = nameOf(v), medium.LabelOf(v).String()
		d, err := s.verified(created, l.thin)
		created.uuid = d.ID
		if err == nil {
			s.remember(s.header(), m.added(created))
		}
		return d, err
	})
	return withOrigin(v, d), err
}

// Expand implements storage.Driver. A volume can take any free space of its drive.
func (l *Driver) Expand(ctx context.Context, v v1alpha1.Slice) (int64, error) {
	s, err := l.open(ctx, v)
	if err != nil {
		return 0, err
	}
	d, err := patiently(ctx, s, func(ctx context.Context) (storage.Device, error) {
		m, found, err := s.existing(ctx, idOf(v), nameOf(v), storage.ErrLost)
		if err != nil {
			return storage.Device{}, err
		}
		d, err := s.activate(ctx, found, l.thin)
		more := v.GetSize() - found.size
		if err != nil || more <= 0 {
			return d, err
		}
		if err := l.checkGrowth(ctx, m, v, more); err != nil {
			return storage.Device{}, fmt.Errorf("expand logical volume %s from %d to %d bytes: %w", found.name, found.size, v.GetSize(), err)
		}
		var extents extent.Set
		if !l.thin {
			if extents, err = s.allocate(ctx, m, more); err != nil {
				return storage.Device{}, err
			}
		}
		if err := s.extend(ctx, found.name, v.GetSize(), s.operands(extents)...); err != nil {
			return storage.Device{}, err
		}
		found.size = v.GetSize()
		return s.verified(found, l.thin)
	})
	return d.SizeBytes, err
}

func (s *session) extend(ctx context.Context, name string, size int64, extents ...string) error {
	return s.change(ctx, "lvextend", append([]string{"--size", bytesArg(size), "--", s.group + "/" + name}, extents...)...)
}

// Delete implements storage.Driver.
func (l *Driver) Delete(ctx context.Context, v v1alpha1.Slice) error {
	return l.remove(ctx, v, idOf(v), nameOf(v))
}

// Scan implements storage.Driver. It reads only sysfs.
func (l *Driver) Scan(ctx context.Context) storage.Lookup {
	scan := l.drives.Scan(ctx)
	return func(v v1alpha1.Slice) (string, error) {
		d, err := drive.OfKernel(scan, drive.Serial(v))
		if err != nil {
			return "", err
		}
		found, err := l.host.on(d).current(nameOf(v), l.thin)
		if err == nil && found.ID != idOf(v) {
			return "", fmt.Errorf("logical volume %s of drive %q has UUID %s, recorded is %q", found.Name, d.Serial, found.ID, idOf(v))
		}
		return found.Path, err
	}
}

// Release implements drive.Driver. It removes an empty volume group, which leaves the drive blank.
func (l *Driver) Release(ctx context.Context, last v1alpha1.Slice) (bool, error) {
	d, err := l.Drive(ctx, drive.Serial(last))
	if errors.Is(err, inventory.ErrNotFound) {
		l.unmapPulledDrive(ctx, last)
	}
	if err != nil {
		return true, nil //nolint:nilerr // The group of a missing drive is reported when the drive is back.
	}
	s := l.host.on(d)
	return locked(ctx, s, s.release)
}

// unmapTimeout leaves the caller of Release most of its time, should an lvm that hangs hold the drive's lock.
const unmapTimeout = 10 * time.Second

// unmapPulledDrive removes the mappings that the kernel keeps after their drive is gone. They would stay until
// the node reboots. A failure is only logged, because it must not keep the object of an abandoned volume.
func (l *Driver) unmapPulledDrive(ctx context.Context, last v1alpha1.Slice) {
	ctx, cancel := context.WithTimeout(ctx, unmapTimeout)
	defer cancel()
	serial := drive.Serial(last)
	s := l.host.on(inventory.Drive{Serial: serial})
	if recorded := drive.Partition(last).Status.Backend; recorded != nil && recorded.LvstoreName != "" {
		// The name of an adopted group does not follow from the serial number.
		s.group = recorded.LvstoreName
	}
	if err := s.locks.Do(ctx, serial, s.unmapGroup); err != nil {
		log.FromContext(ctx).Error(err, "the logical volumes of a missing drive stay mapped", "serial", serial)
	}
}

// Invalidate implements drive.Driver. Nothing is cached.
func (*Driver) Invalidate(string) {}

// Changes implements drive.Driver.
func (l *Driver) Changes(serial string) (changes uint64) {
	l.host.state(serial, func(d *driveState) { changes = d.changes })
	return changes
}
