package volume

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// device reads the NVMeDevice of a drive without copying it; callers must not modify it.
func (k *onDrive) device(ctx context.Context, serial string) (*v1alpha1.NVMeDevice, error) {
	d, err := objects.Device(ctx, k.Client, k.NodeName, serial)
	if err != nil {
		return nil, err
	}
	return k.devices.Latest(d), nil
}

// assignDrive sets the drive's activeBackend, so that the kernel and SPDK never share a drive. Each
// change of the NVMeDevice reconciles all of its partitions, so a value that was just cleared is set
// again. The caller holds the drive's lock.
func (k *onDrive) assignDrive(ctx context.Context, s *scope) error {
	want := v1alpha1.ActiveBackend(s.volume.GetTargetBackend())
	d, err := k.device(ctx, drive.Serial(s.volume))
	if err != nil || d.Status.ActiveBackend == want {
		return err
	}
	if _, err := s.driver.(drive.Driver).Drive(ctx, d.Spec.SerialNumber); err != nil {
		return err
	}
	if assigned(d) {
		return storage.Mark(storage.ErrBusy,
			fmt.Errorf("drive %s is used by backend %s; it can change to %s only while it holds no partition", d.Name, d.Status.ActiveBackend, want))
	}
	return k.setActiveBackend(ctx, d, want)
}

func assigned(d *v1alpha1.NVMeDevice) bool {
	return d.Status.ActiveBackend != "" && d.Status.ActiveBackend != v1alpha1.ActiveBackendNone
}

// unassignDrive releases the drive if the deleted volume was its last. The caller holds the drive's lock.
func (k *onDrive) unassignDrive(ctx context.Context, deleted v1alpha1.Slice) error {
	if needed, err := k.othersNeedDrive(ctx, deleted); needed || err != nil {
		return err
	}
	d, err := k.device(ctx, drive.Serial(deleted))
	if err != nil || !assigned(d) {
		return client.IgnoreNotFound(err)
	}
	ctx, cancel := context.WithTimeout(ctx, targetTimeout)
	defer cancel()
	for _, b := range backend.All() {
		if b.Kind != v1alpha1.KindNVMePartition || v1alpha1.ActiveBackend(b.Target) != d.Status.ActiveBackend {
			continue
		}
		driver, ok := k.Drivers[b.Name].(drive.Driver)
		if !ok && b.VolumeGroup {
			continue
		} else if !ok {
			return nil // an agent that has the target releases it
		}
		switch released, err := driver.Release(ctx, deleted); {
		case err != nil:
			return fmt.Errorf("release drive %s: %w", d.Name, err)
		case !released:
			return nil
		}
	}
	return k.setActiveBackend(ctx, d, v1alpha1.ActiveBackendNone)
}

// othersNeedDrive reports whether the drive of a deleted volume has another volume that is not released yet.
func (k *onDrive) othersNeedDrive(ctx context.Context, deleted v1alpha1.Slice) (bool, error) {
	all, err := objects.OnDrive(ctx, k.Client, drive.Serial(deleted))
	if err != nil {
		return false, err
	}
	for i := range all {
		other := k.Latest(&all[i])
		released := v1alpha1.Deleting(other) && len(other.GetFinalizers()) == 0
		if released || other.GetUID() == deleted.GetUID() {
			continue
		}
		// Latest forgets a release when the object leaves the cache, which may have happened since the list was read.
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(other), &v1alpha1.NVMePartition{})
		if !apierrors.IsNotFound(err) {
			return true, err
		}
	}
	return false, nil
}

func (k *onDrive) setActiveBackend(ctx context.Context, d *v1alpha1.NVMeDevice, b v1alpha1.ActiveBackend) error {
	changed := d.DeepCopy()
	changed.Status.ActiveBackend = b
	// Unlike in Writer.PatchStatus, a deleted NVMeDevice is an error: its drive must not be touched.
	if err := k.Client.Status().Patch(ctx, changed, client.MergeFrom(d)); err != nil {
		return fmt.Errorf("set activeBackend %s of NVMeDevice %s: %w", b, d.Name, err)
	}
	k.devices.Note(d, changed)
	return nil
}
