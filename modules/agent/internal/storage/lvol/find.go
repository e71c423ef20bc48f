package lvol

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// located is a logical volume with its store; the zero value is one that SPDK does not show.
type located struct {
	lvol.Volume
	store lvol.Store
}

// Find implements storage.Driver.
func (l *Driver) Find(ctx context.Context, v v1alpha1.Slice) (storage.Device, error) {
	found, err := l.locate(ctx, drive.Partition(v))
	if err == nil {
		err = l.host.MakeDurable(ctx, drive.Serial(v))
	}
	switch {
	case err != nil:
	case found.Thin && !found.Claimed:
		// Its writes will take free clusters.
		err = l.host.Volumes.Recover(ctx, found.StoreUUID)
	case found.Thin:
		err = l.repair(ctx, v, found.Volume)
	}
	if err != nil {
		return storage.Device{}, err
	}
	return deviceOf(v, found.store, found.Volume), nil
}

// repair inflates an expanded volume of version 0.0.1, whose agent may have deleted a smaller
// snapshot of it. SPDK would lose the volume at its next start, and shows no sign of that before.
// Such a volume has no label, and gets one when it is safe.
func (l *Driver) repair(ctx context.Context, v v1alpha1.Slice, found lvol.Volume) error {
	if meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionResized) == nil {
		return nil
	}
	if labelled, err := l.host.Labelled(ctx, found); err != nil || labelled {
		return err
	}
	return l.host.Change(ctx, drive.Serial(v), func(ctx context.Context, store spdkdrive.Store) error {
		if _, err := l.host.Volumes.InflateAll(ctx, found.UUID); err != nil {
			return fmt.Errorf("inflate an expanded volume of an earlier release; do not restart SPDK before that has ended: %w", err)
		}
		if err := l.host.WriteLabel(ctx, store, found.Name, medium.LabelOf(v).String()); !errors.Is(err, lvol.ErrNoSpace) {
			return err
		}
		return nil // without a label it is only inflated again after its next snapshot
	})
}

// locate attaches the drive to SPDK if it must.
func (l *Driver) locate(ctx context.Context, p *v1alpha1.NVMePartition) (located, error) {
	d, err := l.Drive(ctx, drive.Serial(p))
	if err != nil {
		return located{}, err
	}
	if found, err := l.get(ctx, p); err != nil || found.UUID != "" {
		return found, err
	}
	var attached located
	err = l.host.Read(ctx, d.Serial, func(ctx context.Context) (err error) {
		attached, err = l.get(ctx, p)
		return err
	})
	switch {
	case err != nil:
		return located{}, err
	case attached.UUID == "":
		return located{}, fmt.Errorf("%w: drive %q has no logical volume %s %s", storage.ErrLost, d.Serial, nameOf(p), idOf(p))
	}
	return attached, nil
}

// get reads the volume by its recorded UUID, or else by its name.
func (l *Driver) get(ctx context.Context, p *v1alpha1.NVMePartition) (located, error) {
	if b := p.Status.Backend; idOf(p) != "" {
		found, err := l.host.Volumes.Get(ctx, b.LvolUUID)
		switch {
		case errors.Is(err, lvol.ErrNotFound):
			return located{}, nil
		case err != nil:
			return located{}, err
		case found.StoreUUID != b.LvstoreUUID:
			return located{}, fmt.Errorf("%w: logical volume %s is in store %s, recorded is %s", storage.ErrConflict, found.UUID, found.StoreUUID, b.LvstoreUUID)
		}
		return located{found, lvol.Store{Name: b.LvstoreName, UUID: b.LvstoreUUID}}, nil
	}
	stores, err := l.host.Volumes.Stores(ctx)
	i := slices.IndexFunc(stores, func(s lvol.Store) bool { return s.Name == spdkdrive.StoreName(drive.Serial(p)) })
	if i < 0 {
		return located{}, err
	}
	all, err := l.host.Volumes.List(ctx)
	for _, found := range all {
		if found.StoreUUID == stores[i].UUID && found.Name == nameOf(p) {
			return located{found, stores[i]}, nil
		}
	}
	return located{}, err
}
