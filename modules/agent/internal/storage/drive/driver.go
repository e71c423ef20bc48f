// Package drive holds what the drivers for claimed drives share.
//
// A volume on a drive is identified by a UUID or a name that derives from the UID of its object,
// never by an index, so that no other volume can be mistaken for it.
package drive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ErrMissing: no working drive has the serial number.
var ErrMissing = storage.Mark(storage.ErrMissing, errors.New("drive is not available"))

// OfKernel returns the drive with this serial number if it works and the kernel has it, or ErrMissing.
func OfKernel(scan inventory.Scan, serial string) (inventory.Drive, error) {
	d, err := scan.Find(serial)
	switch {
	case err != nil:
		return d, fmt.Errorf("%w: %w", ErrMissing, err)
	case d.State != inventory.StateLive:
		return d, fmt.Errorf("%w: serial %q: its controller %s is %q, not %q", ErrMissing, serial, d.Controller, d.State, inventory.StateLive)
	case d.Bdev != "":
		return d, fmt.Errorf("%w: SPDK has the drive with serial %q (bdev %s)", ErrMissing, d.Serial, d.Bdev)
	}
	return d, nil
}

// Driver is a storage.Driver for NVMePartitions.
type Driver interface {
	storage.Driver
	// Drive returns the drive with this serial number, or ErrMissing.
	Drive(ctx context.Context, serial string) (inventory.Drive, error)
	// Release gives up the drive of a deleted volume, which was its last. False means that the driver
	// must keep it.
	Release(ctx context.Context, last v1alpha1.Slice) (bool, error)
	// Invalidate makes Find read the drive again instead of trusting its cache.
	Invalidate(serial string)
	// Manages reports whether this is the driver that can list the drive now.
	Manages(d inventory.Drive, found media.Verdict) bool
	// List returns what the drive holds, without waiting for a change in progress.
	List(ctx context.Context, d inventory.Drive, found media.Verdict) (Contents, error)
	// Describe reads what these volumes of a List say of themselves, in their order.
	Describe(ctx context.Context, d inventory.Drive, volumes []Volume) ([]v1alpha1.Orphan, error)
	// Changes counts this process's changes of the drive. While it stays the same, so does List.
	Changes(serial string) uint64
}

// Enlarger is a Driver that can use the new space of a drive that was enlarged.
type Enlarger interface {
	// Enlarge makes the layout cover the whole drive. Volumes stay in use.
	Enlarge(ctx context.Context, d inventory.Drive) error
}

// Drivers are all drivers for drives on this node.
type Drivers []Driver

// DriversIn returns those of the registry.
func DriversIn(r storage.Registry) Drivers {
	var all Drivers
	for _, d := range r {
		if d, ok := d.(Driver); ok {
			all = append(all, d)
		}
	}
	return all
}

// List is Driver.List of the driver that manages the drive.
func (all Drivers) List(ctx context.Context, d inventory.Drive, found media.Verdict) (Contents, error) {
	driver, err := all.managing(d, found)
	if err != nil {
		return Contents{}, err
	}
	return driver.List(ctx, d, found)
}

// Describe is Driver.Describe of that driver.
func (all Drivers) Describe(ctx context.Context, d inventory.Drive, found media.Verdict, volumes []Volume) ([]v1alpha1.Orphan, error) {
	driver, err := all.managing(d, found)
	if err != nil {
		return nil, err
	}
	return driver.Describe(ctx, d, volumes)
}

// Enlarge is Enlarger.Enlarge of that driver, if it is one.
func (all Drivers) Enlarge(ctx context.Context, d inventory.Drive, found media.Verdict) error {
	driver, err := all.managing(d, found)
	if enlarger, ok := driver.(Enlarger); ok {
		return enlarger.Enlarge(ctx, d)
	}
	return err
}

func (all Drivers) managing(d inventory.Drive, found media.Verdict) (Driver, error) {
	i := slices.IndexFunc(all, func(driver Driver) bool { return driver.Manages(d, found) })
	if i < 0 {
		return nil, fmt.Errorf("the layout of drive %q is %w", d.Serial, storage.ErrUnsupported)
	}
	return all[i], nil
}

// Changes sums Driver.Changes.
func (all Drivers) Changes(serial string) (sum uint64) {
	for _, d := range all {
		sum += d.Changes(serial)
	}
	return sum
}
