package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/carve"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/media"
	"github.com/distort-io/distort/modules/agent/internal/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// Lvols are the slices of SPDK: a store on each drive, a logical volume in it for each
// partition. A volume has the partition's external ID for its name, which derives from
// the UID of the object, and an identity that SPDK gave it. That is recorded with the
// store's, and then goes before the name: what was recorded is never recreated, and
// nothing else is deleted. A store never promises more than it has: each volume, thin
// or not, and each snapshot counts with its whole size.
type Lvols struct{ host *spdkdrive.Host }

var _ Carver = (*Lvols)(nil)

// NewLvols returns the slices on the drives of this host.
func NewLvols(host *spdkdrive.Host) *Lvols { return &Lvols{host: host} }

// Drive implements Carver. The drive may be the kernel's still, or again after a
// reboot; Find and Make take it to SPDK.
func (l *Lvols) Drive(ctx context.Context, serial string) (inventory.Drive, error) {
	d, err := l.host.Present(ctx, serial)
	if errors.Is(err, inventory.ErrNotFound) || errors.Is(err, inventory.ErrDuplicateSerial) {
		err = fmt.Errorf("%w: %w", ErrDriveMissing, err)
	}
	return d, err
}

func name(p *v1alpha1.NVMePartition) string { return identity.ExternalID(string(p.UID)) }

// Find implements Carver.
func (l *Lvols) Find(ctx context.Context, p *v1alpha1.NVMePartition, d inventory.Drive) (carve.Volume, error) {
	found, err := l.get(ctx, p)
	if err != nil || found != nil {
		return volumeOr(found), err
	}
	// SPDK may just not have the drive.
	err = l.host.Look(ctx, d.Serial, func(ctx context.Context) (err error) {
		found, err = l.get(ctx, p)
		return err
	})
	if err == nil && found == nil {
		err = fmt.Errorf("%w: drive %q has no logical volume %s %s", ErrSliceMissing, d.Serial, name(p), SliceUUID(p))
	}
	return volumeOr(found), err
}

// get reads the volume, by its recorded identity if there is one; nil if SPDK has none
// now.
func (l *Lvols) get(ctx context.Context, p *v1alpha1.NVMePartition) (*carve.Volume, error) {
	if b := p.Status.Backend; Carved(p) {
		v, err := l.host.Volumes.Get(ctx, b.LvolUUID)
		switch {
		case errors.Is(err, lvol.ErrNotFound):
			return nil, nil
		case err != nil:
			return nil, err
		case v.StoreUUID != b.LvstoreUUID:
			return nil, fmt.Errorf("%w: logical volume %s is in store %s, recorded is %s", carve.ErrConflict, v.UUID, v.StoreUUID, b.LvstoreUUID)
		}
		out := spdkdrive.Store{Store: lvol.Store{Name: b.LvstoreName, UUID: b.LvstoreUUID}}.Slice(v)
		return &out, nil
	}
	stores, err := l.host.Volumes.Stores(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(stores, func(s lvol.Store) bool { return s.Name == spdkdrive.StoreName(p.Spec.ParentDeviceSerialNumber) })
	if i < 0 {
		return nil, nil
	}
	all, err := l.host.Volumes.List(ctx)
	if err != nil {
		return nil, err
	}
	for _, v := range all {
		if v.StoreUUID == stores[i].UUID && v.Name == name(p) {
			out := spdkdrive.Store{Store: stores[i]}.Slice(v)
			return &out, nil
		}
	}
	return nil, nil
}

// change runs do as the only change of the drive's store, and returns the volume that
// it answers.
func (l *Lvols) change(ctx context.Context, d inventory.Drive, do func(context.Context, spdkdrive.Store) (lvol.Volume, error)) (carve.Volume, error) {
	var out carve.Volume
	err := l.host.Change(ctx, d.Serial, func(ctx context.Context, store spdkdrive.Store) error {
		v, err := do(ctx, store)
		out = store.Slice(v)
		return carveError(err)
	})
	if err != nil {
		return carve.Volume{}, err // do may still be running
	}
	return out, nil
}

// Make implements Carver. A volume of the name that is there was made by an agent that
// died before it could record it.
func (l *Lvols) Make(ctx context.Context, p *v1alpha1.NVMePartition, d inventory.Drive) (carve.Volume, error) {
	if _, err := l.host.Prepare(ctx, d.Serial); err != nil {
		return carve.Volume{}, err
	}
	return l.change(ctx, d, func(ctx context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		if v, there := store.Find("", name(p)); there {
			return v, nil
		}
		if err := roomFor(ctx, store, p.Spec.Size, nil); err != nil {
			return lvol.Volume{}, err
		}
		thin := p.Spec.TargetOptions != nil && p.Spec.TargetOptions.Thin
		return l.host.Volumes.Ensure(ctx, lvol.Spec{StoreUUID: store.UUID, Name: name(p), SizeBytes: uint64(p.Spec.Size), Thin: thin, Zero: true})
	})
}

// Grow implements Carver.
func (l *Lvols) Grow(ctx context.Context, p *v1alpha1.NVMePartition, d inventory.Drive, kept Kept) (carve.Volume, error) {
	return l.change(ctx, d, func(ctx context.Context, store spdkdrive.Store) (lvol.Volume, error) {
		now, there := store.Find(SliceUUID(p), name(p))
		if !there {
			return lvol.Volume{}, fmt.Errorf("%w: there is no logical volume %s", ErrSliceMissing, name(p))
		}
		if err := roomFor(ctx, store, p.Spec.Size-int64(now.SizeBytes), kept); err != nil {
			return lvol.Volume{}, fmt.Errorf("grow logical volume %s from %d to %d bytes: %w", now.UUID, now.SizeBytes, p.Spec.Size, err)
		}
		return l.host.Volumes.Grow(ctx, now.UUID, uint64(p.Spec.Size))
	})
}

// roomFor refuses so many bytes more if the store could then not hold what it has
// promised, and what is kept; nil keeps nothing.
func roomFor(ctx context.Context, store spdkdrive.Store, more int64, kept Kept) error {
	var sum int64
	if kept != nil {
		placed, err := kept(ctx)
		if err != nil {
			return err
		}
		for _, s := range placed {
			made, _ := store.Find("", s.Name)
			sum += max(0, s.SizeBytes-int64(made.SizeBytes))
		}
	}
	if free := store.Unpromised(); more > max(0, free-sum) {
		return fmt.Errorf("%w: %d bytes are needed, %d are free, and %d are kept for partitions that were placed on the drive", carve.ErrNoSpace, more, free, sum)
	}
	return nil
}

// Delete implements Carver. Before anything was recorded the volume may exist all the
// same. A drive that the kernel has, blank or refused, is not taken to SPDK for it.
func (l *Lvols) Delete(ctx context.Context, p *v1alpha1.NVMePartition, d inventory.Drive) error {
	if d.Bdev == "" && d.Name != "" {
		switch found := l.host.Prober.Probe(ctx, d); found.Verdict {
		case media.Blobstore:
		case media.Blank:
			return nil
		case media.Unreadable:
			return fmt.Errorf("drive %q: %w", d.Serial, found.Err)
		default:
			return fmt.Errorf("drive %q: %w: %s", d.Serial, carve.ErrForeign, found.Message)
		}
	}
	if err := l.remove(ctx, d, SliceUUID(p), name(p)); err != nil || p.GetSource().Volume == nil {
		return err
	}
	return l.remove(ctx, d, "", identity.CopyID(string(p.UID)))
}

// remove deletes the volume or snapshot with this UUID, or where none was recorded the
// one with this name.
func (l *Lvols) remove(ctx context.Context, d inventory.Drive, uuid, name string) error {
	return l.host.Change(ctx, d.Serial, func(ctx context.Context, store spdkdrive.Store) error {
		v, there := store.Find(uuid, name)
		if !there {
			return nil
		}
		return carveError(l.host.Volumes.Delete(ctx, v.UUID))
	})
}

// Limit gives the exported volume with this UUID exactly these limits, and reads them
// back.
func (l *Lvols) Limit(ctx context.Context, uuid string, want v1alpha1.RateLimits) error {
	_, err := l.host.Volumes.SetLimits(ctx, uuid, limits(want))
	return err
}

func limits(l v1alpha1.RateLimits) lvol.Limits {
	return lvol.Limits{RWIOs: uint64(l.ReadWriteIOPS), RWMiB: uint64(l.ReadWriteMiBps), RMiB: uint64(l.ReadMiBps), WMiB: uint64(l.WriteMiBps)}
}

// Release implements Carver.
func (l *Lvols) Release(ctx context.Context, serial string) (bool, error) {
	return l.host.Release(ctx, serial)
}

// Doubt implements Carver: nothing is remembered.
func (*Lvols) Doubt(string) {}

// Survey implements Carver: one read of all volumes. One with other limits than it
// should have is not as it should be: SPDK forgets them when it restarts.
func (l *Lvols) Survey(ctx context.Context) func(v1alpha1.Slice) (string, error) {
	all, err := l.host.Volumes.List(ctx)
	return func(s v1alpha1.Slice) (string, error) {
		p, wrong := partitionOf(s)
		if err := errors.Join(wrong, err); err != nil {
			return "", err
		}
		for _, v := range all {
			if v.UUID != SliceUUID(p) {
				continue
			}
			if want := limits(p.Spec.RateLimits); v.Limits != want {
				return "", fmt.Errorf("logical volume %s has the rate limits %+v, want %+v", v.UUID, v.Limits, want)
			}
			return v.DevicePath(), nil
		}
		return "", fmt.Errorf("SPDK does not show logical volume %s of drive %q", SliceUUID(p), p.Spec.ParentDeviceSerialNumber)
	}
}

// KnownDrives answers where the objects of the node's drives say that they are
// (spdkdrive.Config.Known).
func KnownDrives(cache client.Reader) func(context.Context) (map[string]string, error) {
	return func(ctx context.Context) (map[string]string, error) {
		var all v1alpha1.NVMeDeviceList
		if err := cache.List(ctx, &all); err != nil {
			return nil, fmt.Errorf("list drives of this node: %w", err)
		}
		out := map[string]string{}
		for _, d := range all.Items {
			out[d.Spec.SerialNumber] = d.Spec.PCIAddress
		}
		return out, nil
	}
}

// carveError puts what lvol answers into the terms of carve.
func carveError(err error) error {
	for from, to := range map[error]error{lvol.ErrNoSpace: carve.ErrNoSpace, lvol.ErrInUse: carve.ErrBusy, lvol.ErrConflict: carve.ErrConflict} {
		if errors.Is(err, from) {
			err = fmt.Errorf("%w: %w", to, err)
		}
	}
	return err
}

func volumeOr(v *carve.Volume) carve.Volume {
	if v == nil {
		return carve.Volume{}
	}
	return *v
}
