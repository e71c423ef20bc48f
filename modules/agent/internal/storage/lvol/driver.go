// Package lvol stores volumes as logical volumes of SPDK, in one store on each drive.
//
// A logical volume is named after the UID of its object, and SPDK gives it a UUID. Once the UUID is
// recorded it takes precedence over the name. A store is never overcommitted: each volume, thin or
// not, and each snapshot counts with its whole size.
package lvol

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Driver is the storage driver for SPDK.
type Driver struct {
	cache client.Reader
	host  *spdkdrive.Host
}

var (
	_ drive.Driver        = (*Driver)(nil)
	_ storage.Snapshotter = (*Driver)(nil)
	_ storage.Modifier    = (*Driver)(nil)
)

// NewDriver returns a Driver for the drives of this host. The cache has objects.Indexes.
func NewDriver(cache client.Reader, host *spdkdrive.Host) *Driver {
	return &Driver{cache: cache, host: host}
}

// Drive implements drive.Driver. The drive may still be bound to the kernel, or again after a reboot;
// Find and Create attach it to SPDK.
func (l *Driver) Drive(ctx context.Context, serial string) (inventory.Drive, error) {
	d, err := l.host.Present(ctx, serial)
	switch {
	case errors.Is(err, inventory.ErrNotFound), errors.Is(err, inventory.ErrDuplicateSerial):
		return d, fmt.Errorf("%w: %w", drive.ErrMissing, err)
	case err != nil:
		return d, storage.Mark(storage.ErrUnavailable, err)
	}
	return d, nil
}

func nameOf(v v1alpha1.Slice) string { return medium.Name(v) }

func idOf(v v1alpha1.Slice) string { return drive.ID(drive.Partition(v)) }

// deviceOf describes a logical volume. A store is zeroed as a whole when it is created.
func deviceOf(v v1alpha1.Slice, store lvol.Store, found lvol.Volume) storage.Device {
	return storage.Device{
		ID: found.UUID, Name: found.Name, StoreID: store.UUID, StoreName: store.Name, Path: found.DevicePath(), SizeBytes: int64(found.SizeBytes),
		Zeroed: v.GetSource() == v1alpha1.VolumeSource{},
		Attributes: v1alpha1.Attributes{RateLimits: v1alpha1.RateLimits{
			ReadWriteIOPS: int64(found.Limits.RWIOs), ReadWriteMiBps: int64(found.Limits.RWMiB),
			ReadMiBps: int64(found.Limits.RMiB), WriteMiBps: int64(found.Limits.WMiB),
		}},
	}
}

// change runs do as the only change of the store on the volume's drive, and describes the logical
// volume that do returns.
func (l *Driver) change(ctx context.Context, v v1alpha1.Slice, do func(context.Context, spdkdrive.Store) (lvol.Volume, error)) (storage.Device, error) {
	var out storage.Device
	err := l.host.Change(ctx, drive.Serial(v), func(ctx context.Context, store spdkdrive.Store) error {
		if err := l.host.MakeDurable(ctx, drive.Serial(v)); err != nil {
			return err
		}
		changed, err := do(ctx, store)
		out = deviceOf(v, store.Store, changed)
		return classify(err)
	})
	if err != nil {
		return storage.Device{}, err // do may still be running
	}
	return out, nil
}

// Create implements storage.Driver.
func (l *Driver) Create(ctx context.Context, v v1alpha1.Slice, from *objects.Source) (storage.Device, error) {
	p := drive.Partition(v)
	if _, err := l.Drive(ctx, drive.Serial(p)); err != nil {
		return storage.Device{}, err
	}
	if from != nil {
		return l.copy(ctx, p, from)
	}
	if _, err := l.host.Prepare(ctx, drive.Serial(p)); err != nil {
		return storage.Device{}, err
	}
	return l.change(ctx, p, func(ctx context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		if existing, ok := store.Find("", nameOf(p)); ok {
			return existing, nil
		}
		if err := checkCapacity(ctx, store, p.Spec.Size, nil); err != nil {
			return lvol.Volume{}, err
		}
		if err := l.host.WriteLabel(ctx, store, nameOf(p), medium.LabelOf(p).String()); err != nil {
			return lvol.Volume{}, err
		}
		thin := p.Spec.TargetOptions != nil && p.Spec.TargetOptions.Thin
		return l.host.Volumes.Ensure(ctx, lvol.Spec{StoreUUID: store.UUID, Name: nameOf(p), SizeBytes: uint64(p.Spec.Size), Thin: thin, Zero: true})
	})
}

// Expand implements storage.Driver.
func (l *Driver) Expand(ctx context.Context, v v1alpha1.Slice) (int64, error) {
	d, err := l.expand(ctx, v, drive.PendingBeside(l.cache, drive.Partition(v)))
	return d.SizeBytes, err
}

func (l *Driver) expand(ctx context.Context, v v1alpha1.Slice, pending drive.Pending) (storage.Device, error) {
	return l.change(ctx, v, func(ctx context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		now, ok := store.Find(idOf(v), nameOf(v))
		if !ok {
			return lvol.Volume{}, fmt.Errorf("%w: there is no logical volume %s", storage.ErrLost, nameOf(v))
		}
		if err := checkCapacity(ctx, store, v.GetSize()-int64(now.SizeBytes), pending); err != nil {
			return lvol.Volume{}, fmt.Errorf("expand logical volume %s from %d to %d bytes: %w", now.UUID, now.SizeBytes, v.GetSize(), err)
		}
		return l.host.Volumes.Grow(ctx, now.UUID, uint64(v.GetSize()))
	})
}

// checkCapacity refuses more bytes if the store could then not hold all of its volumes in full, and
// the pending ones. pending may be nil.
func checkCapacity(ctx context.Context, store spdkdrive.Store, more int64, pending drive.Pending) error {
	var reserved int64
	if pending != nil {
		placed, err := pending(ctx)
		if err != nil {
			return err
		}
		for _, s := range placed {
			existing, _ := store.Find("", s.Name)
			reserved += max(0, s.SizeBytes-int64(existing.SizeBytes))
		}
	}
	if free := store.Unpromised(); more > max(0, free-reserved) {
		return fmt.Errorf("%w: %d bytes are needed, %d are free, and %d are kept for partitions that were placed on the drive", storage.ErrNoSpace, more, free, reserved)
	}
	return nil
}

// Delete implements storage.Driver. A drive that the kernel has is attached to SPDK only if it
// carries a store.
func (l *Driver) Delete(ctx context.Context, v v1alpha1.Slice) error {
	d, err := l.Drive(ctx, drive.Serial(v))
	if err != nil {
		return err
	}
	if d.Bdev == "" && d.Name != "" {
		switch found := l.host.Prober.Probe(ctx, d); found.Verdict {
		case media.Blobstore:
		case media.Blank:
			return nil
		default:
			return found.Refusal(d.Serial)
		}
	}
	if err := l.remove(ctx, d.Serial, idOf(v), nameOf(v)); err != nil || v.GetSource().Volume == nil {
		return err
	}
	return l.remove(ctx, d.Serial, "", identity.CopyID(string(v1alpha1.OriginalUID(v))))
}

// remove deletes the volume or snapshot with this UUID, or by its name if no UUID was recorded.
func (l *Driver) remove(ctx context.Context, serial, uuid, name string) error {
	return l.host.Change(ctx, serial, func(ctx context.Context, store spdkdrive.Store) error {
		if found, ok := store.Find(uuid, name); ok {
			if err := l.host.Volumes.Delete(ctx, found.UUID); err != nil {
				return classify(err)
			}
		}
		return l.host.DeleteLabel(ctx, store, name)
	})
}

// Relabel implements storage.Labeler. A volume without a label gets none, since that would hide it from repair.
func (l *Driver) Relabel(ctx context.Context, v v1alpha1.Slice) (string, error) {
	var label string
	err := l.host.Change(ctx, drive.Serial(v), func(ctx context.Context, store spdkdrive.Store) error {
		if _, found := store.Find(idOf(v), nameOf(v)); !found {
			return fmt.Errorf("%w: there is no logical volume %s", storage.ErrLost, nameOf(v))
		}
		if label = storage.OwnLabel(store.Label(nameOf(v)), nameOf(v)); label == "" {
			return nil
		}
		label = medium.Relabel(label, v)
		return l.host.Relabel(ctx, store, nameOf(v), label)
	})
	if err != nil {
		return "", err // the call may still be running
	}
	return label, nil
}

// Modify implements storage.Modifier. It needs an exported volume, because SPDK never removes the
// limits of one that nobody has open.
func (l *Driver) Modify(ctx context.Context, v v1alpha1.Slice, d storage.Device) error {
	_, err := l.host.Volumes.SetLimits(ctx, d.ID, limitsOf(v))
	return err
}

func limitsOf(v v1alpha1.Slice) lvol.Limits {
	l := v.GetAttributes().RateLimits
	return lvol.Limits{RWIOs: uint64(l.ReadWriteIOPS), RWMiB: uint64(l.ReadWriteMiBps), RMiB: uint64(l.ReadMiBps), WMiB: uint64(l.WriteMiBps)}
}

// Scan implements storage.Driver. Rate limits drift, because SPDK loses them when it restarts.
func (l *Driver) Scan(ctx context.Context) storage.Lookup {
	all, err := l.host.Volumes.List(ctx)
	return func(v v1alpha1.Slice) (string, error) {
		switch i := slices.IndexFunc(all, func(found lvol.Volume) bool { return found.UUID == idOf(v) }); {
		case err != nil:
			return "", err
		case i < 0:
			return "", fmt.Errorf("SPDK does not show logical volume %s of drive %q", idOf(v), drive.Serial(v))
		case all[i].Limits != limitsOf(v):
			return "", fmt.Errorf("logical volume %s has the rate limits %+v, want %+v", idOf(v), all[i].Limits, limitsOf(v))
		default:
			return all[i].DevicePath(), nil
		}
	}
}

// Release implements drive.Driver. It gives the drive back to the kernel.
func (l *Driver) Release(ctx context.Context, last v1alpha1.Slice) (bool, error) {
	return l.host.Release(ctx, drive.Serial(last))
}

// Invalidate implements drive.Driver. Nothing is cached.
func (*Driver) Invalidate(string) {}

// Manages implements drive.Driver.
func (*Driver) Manages(d inventory.Drive, found media.Verdict) bool {
	return d.Bdev != "" || found == media.Store
}

// List implements drive.Driver.
func (l *Driver) List(ctx context.Context, d inventory.Drive, _ media.Verdict) (drive.Contents, error) {
	return l.host.Contents(ctx, d)
}

// Describe implements drive.Driver.
func (l *Driver) Describe(ctx context.Context, d inventory.Drive, volumes []drive.Volume) ([]v1alpha1.Orphan, error) {
	return l.host.Describe(ctx, d, volumes)
}

// Changes implements drive.Driver.
func (l *Driver) Changes(serial string) uint64 { return l.host.Changes(serial) }

// classify adds the errors of package storage to those of the SPDK library.
func classify(err error) error {
	for from, to := range map[error]error{lvol.ErrNoSpace: storage.ErrNoSpace, lvol.ErrInUse: storage.ErrBusy, lvol.ErrConflict: storage.ErrConflict} {
		if errors.Is(err, from) {
			err = fmt.Errorf("%w: %w", to, err)
		}
	}
	return err
}
