package lvm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Thin is the storage driver of volume manager lvm-thin. Volumes, snapshots and copies share blocks
// of the pool, and none depends on another.
type Thin struct {
	Driver
	// taken has the names of the snapshots whose lvcreate this process has seen succeed.
	taken sync.Map
}

var (
	_ drive.Driver            = (*Thin)(nil)
	_ storage.Snapshotter     = (*Thin)(nil)
	_ storage.HoleFinder      = (*Thin)(nil)
	_ storage.SnapshotCounter = (*Thin)(nil)
)

// NewThin returns the driver of thin volumes. The cache has objects.Indexes.
func NewThin(cache client.Reader, drives inventory.Drives, host *Host) *Thin {
	return &Thin{Driver: Driver{cache: cache, drives: drives, host: host, thin: true}}
}

// Create implements storage.Driver.
func (t *Thin) Create(ctx context.Context, v v1alpha1.Slice, from *objects.Source) (storage.Device, error) {
	return t.create(ctx, v, v1alpha1.VolumeManagerLVMThin, func(ctx context.Context, s *session, m *metadata) (volume, error) {
		if err := t.checkCapacity(ctx, m, v, v.GetSize(), 0); err != nil && !model.IsSeed(v) { // a seed takes no blocks
			return volume{}, err
		}
		args := append(identify(nameOf(v), medium.LabelOf(v)), "--type", "thin", "--yes")
		if from == nil {
			return volume{size: v.GetSize()}, s.change(ctx, "lvcreate", append(args, "--thinpool", poolName, "--virtualsize", bytesArg(v.GetSize()), "--", s.group)...)
		}
		source, ok := m.find(sourceID(from), "")
		if !ok {
			return volume{}, fmt.Errorf("%w: drive %q has no logical volume %s", objects.ErrSourceGone, s.drive.Serial, sourceID(from))
		}
		err := s.change(ctx, "lvcreate", append(args, "--permission", "rw", "--setactivationskip", "n", "--", s.group+"/"+source.name)...)
		if err == nil && source.size < v.GetSize() {
			return volume{size: v.GetSize()}, s.extend(ctx, nameOf(v), v.GetSize())
		}
		return volume{size: source.size}, err
	})
}

func sourceID(from *objects.Source) string {
	if from.Volume != nil {
		return idOf(from.Volume)
	}
	return from.Snapshot.Status.BackendGUID
}

// CreateSnapshot implements storage.Snapshotter. A snapshot is read-only and never active.
func (t *Thin) CreateSnapshot(ctx context.Context, source v1alpha1.Slice, o *v1alpha1.Snapshot) (storage.Snapshot, error) {
	s, err := t.open(ctx, source)
	if err != nil {
		return storage.Snapshot{}, err
	}
	name := medium.Name(o)
	taken, err := locked(ctx, s, func(ctx context.Context) (volume, error) {
		m, of, err := s.existing(ctx, idOf(source), nameOf(source), objects.ErrSourceGone)
		if err != nil {
			return volume{}, err
		}
		taken, listed := m.find("", name)
		switch _, finished := t.taken.Load(name); {
		case listed && (finished || o.Status.BackendGUID != ""):
			return taken, nil
		case listed:
			// LVM lists a snapshot before the pool has it. After a kill in between, it would get the
			// data of whenever LVM next changes the pool. Nobody was told of it, so it is taken again.
			if err := s.discardSnapshot(ctx, name); err != nil {
				return volume{}, err
			}
			m = m.removed(taken)
		}
		fitsWhole, err := t.admitSnapshot(ctx, s, m, source, of)
		if err != nil {
			return volume{}, fmt.Errorf("reserve capacity for what may be overwritten: %w", err)
		}
		args := append(identify(name, medium.SnapshotLabelOf(o, source)), "--type", "thin", "--yes", "--permission", "r", "--setactivationskip", "y", "--", s.group+"/"+of.name)
		if err := s.change(ctx, "lvcreate", args...); err != nil {
			return volume{}, err
		}
		if !fitsWhole {
			if err := t.confirmSnapshot(context.WithoutCancel(ctx), s, source, name); err != nil {
				return volume{}, err
			}
		}
		t.taken.Store(name, true)
		_, taken, err = s.existing(ctx, "", name, storage.ErrDamaged)
		return taken, err
	})
	return s.snapshotOf(taken), err
}

// admitSnapshot refuses a snapshot of the volume whose blocks the pool cannot keep. It counts them only if
// the volume's whole size does not fit.
func (t *Thin) admitSnapshot(ctx context.Context, s *session, m *metadata, source v1alpha1.Slice, of volume) (fitsWhole bool, err error) {
	if err = t.checkGrowth(ctx, m, source, of.size); !errors.Is(err, storage.ErrNoSpace) {
		return true, err
	}
	if err := t.checkHealth(ctx, source); err != nil {
		return false, err
	}
	uid := string(v1alpha1.OriginalUID(source))
	// The cached metadata lacks the ID of a new volume.
	if m, of, err = s.reread(ctx, of); err == nil {
		m, err = s.measure(ctx, m, uid)
	}
	if err != nil {
		return false, err
	}
	var latest volume
	if snapshots := m.snapshotsOf(uid); len(snapshots) > 0 {
		latest = snapshots[len(snapshots)-1]
	}
	bytes, err := s.added(ctx, latest, of)
	if err != nil {
		return false, err
	}
	return false, t.checkGrowth(ctx, m, source, bytes)
}

func (s *session) reread(ctx context.Context, v volume) (*metadata, volume, error) {
	m, err := s.read(ctx)
	if err == nil {
		v, _ = m.find(v.uuid, v.name)
	}
	return m, v, err
}

// confirmSnapshot measures a new snapshot, and removes it if writes since admitSnapshot have made it too large.
func (t *Thin) confirmSnapshot(ctx context.Context, s *session, source v1alpha1.Slice, name string) error {
	m, err := s.read(ctx)
	if err == nil {
		m, err = s.measure(ctx, m, string(v1alpha1.OriginalUID(source)))
	}
	if err == nil {
		err = t.checkGrowth(ctx, m, source, 0)
	}
	if err != nil {
		return errors.Join(err, s.discardSnapshot(ctx, name))
	}
	return nil
}

// discardSnapshot removes a snapshot that has not been reported to anybody.
func (s *session) discardSnapshot(ctx context.Context, name string) error {
	return s.change(ctx, "lvremove", "--yes", "--", s.group+"/"+name)
}

// FindSnapshot implements storage.Snapshotter.
func (t *Thin) FindSnapshot(ctx context.Context, source v1alpha1.Slice, o *v1alpha1.Snapshot) (storage.Snapshot, error) {
	s, err := t.open(ctx, source)
	if err != nil {
		return storage.Snapshot{}, err
	}
	return locked(ctx, s, func(ctx context.Context) (storage.Snapshot, error) {
		_, found, err := s.existing(ctx, "", medium.Name(o), storage.ErrLost)
		return s.snapshotOf(found), err
	})
}

func (s *session) snapshotOf(v volume) storage.Snapshot {
	return storage.Snapshot{ID: v.uuid, Name: s.group + "/" + v.name, SizeBytes: v.size, CreatedAt: time.Unix(v.created, 0)}
}

// DeleteSnapshot implements storage.Snapshotter.
func (t *Thin) DeleteSnapshot(ctx context.Context, source v1alpha1.Slice, o *v1alpha1.Snapshot) error {
	name := medium.Name(o)
	t.taken.Delete(name)
	return t.remove(ctx, source, o.Status.BackendGUID, name)
}
