package spdkdrive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// Read runs read while SPDK has the drive, from before it until after it. So what read
// does not find is not on the drive: had SPDK restarted meanwhile, it would
// have forgotten the drive, which nobody else attaches while this runs.
func (h *Host) Read(ctx context.Context, serial string, read func(context.Context) error) error {
	return h.do(ctx, serial, func(ctx context.Context) error {
		if _, err := h.open(ctx, serial); err != nil {
			return err
		}
		if err := h.spdk.Examined(ctx); err != nil {
			return err
		}
		if err := read(ctx); err != nil {
			return err
		}
		return h.still(ctx, serial)
	})
}

// still fails if SPDK does not have the drive any more.
func (h *Host) still(ctx context.Context, serial string) error {
	d, err := h.find(ctx, serial)
	if err == nil && d.Bdev == "" {
		err = fmt.Errorf("drive %q: %w: SPDK has restarted meanwhile", serial, nvmeof.ErrBusy)
	}
	return err
}

// store returns DISTORT's store on a drive that SPDK has; nil if it has none.
func (h *Host) store(ctx context.Context, d inventory.Drive) (*lvol.Store, error) {
	all, err := h.Volumes.Stores(ctx)
	if err != nil {
		return nil, err
	}
	onDrive := func(s lvol.Store) bool { return s.Bdev == d.Bdev }
	if !slices.ContainsFunc(all, onDrive) {
		// SPDK may still be loading it for a call that has given up.
		if err = h.spdk.Examined(ctx); err == nil {
			all, err = h.Volumes.Stores(ctx)
		}
		if err != nil {
			return nil, err
		}
	}
	i := slices.IndexFunc(all, onDrive)
	if i < 0 {
		return nil, h.still(ctx, d.Serial)
	}
	if all[i].Name != StoreName(d.Serial) {
		return nil, fmt.Errorf("drive %q: %w: it has the logical volume store %q (%s)", d.Serial, storage.ErrForeign, all[i].Name, all[i].UUID)
	}
	return &all[i], nil
}

// open returns the drive as SPDK has it, and takes it from the kernel if it must. The
// caller holds its lock, and knows that DISTORT's store is on it or may be made there.
func (h *Host) open(ctx context.Context, serial string) (inventory.Drive, error) {
	d, err := h.find(ctx, serial)
	if err != nil || d.Bdev != "" {
		return d, err
	}
	if d.NamespaceID != 0 {
		return inventory.Drive{}, fmt.Errorf("drive %q: %w: SPDK needs the first namespace of a drive with a serial number of its own", serial, storage.ErrForeign)
	}
	if d.NamedPath != "" {
		return inventory.Drive{}, fmt.Errorf("drive %q: %w: SPDK needs a PCIe NVMe drive, and this is the block device %s", serial, storage.ErrForeign, d.NamedPath)
	}
	defer h.move()()
	if err := h.unused(d); err != nil {
		return inventory.Drive{}, err
	}
	was, err := h.Bus.Driver(d.PCIAddress)
	if err != nil {
		return inventory.Drive{}, fmt.Errorf("drive %q: %w", serial, err)
	}
	if was != pci.VFIO && was != pci.UIO {
		driver, err := h.Bus.ForPrograms(d.PCIAddress)
		if errors.Is(err, pci.ErrShared) {
			err = fmt.Errorf("%w: %w", storage.ErrBusy, err)
		}
		if err == nil {
			if refused := h.takes(ctx, driver); refused != nil {
				return inventory.Drive{}, fmt.Errorf("drive %q: %w", serial, refused)
			}
			err = h.Bus.Bind(d.PCIAddress, driver)
		}
		if err != nil {
			return inventory.Drive{}, h.back(serial, d.PCIAddress, was, err)
		}
	}
	attached, err := h.spdk.Attach(ctx, controller(serial), d.PCIAddress)
	if err == nil && attached.Serial == serial {
		return inventoryOf(attached, d.NUMANode), nil
	}
	var refused *rpc.Error
	let := errors.As(err, &refused) // without an answer SPDK may have it, and the kernel would wait for it
	if errors.Is(err, syscall.ENODEV) {
		err = fmt.Errorf("%w; the target's log has the cause. If the target has started before the module %s was loaded, restart it", err, pci.VFIO)
	}
	if err == nil {
		err = fmt.Errorf("%w: the drive at PCI %s has the serial number %q", inventory.ErrNotFound, d.PCIAddress, attached.Serial)
		detached := h.spdk.Detach(ctx, attached.Name)
		let, err = detached == nil, errors.Join(err, detached)
	}
	if !let {
		was = ""
	}
	return inventory.Drive{}, h.back(serial, d.PCIAddress, was, err)
}

// takes refuses a driver with which SPDK would only answer "Operation not permitted".
func (h *Host) takes(ctx context.Context, driver string) error {
	if driver != pci.UIO {
		return nil
	}
	interrupts, err := h.spdk.Interrupts(ctx)
	if interrupts {
		return storage.Mark(storage.ErrUnavailable, errors.New("SPDK's interrupt mode needs an IOMMU, and the drive is in no IOMMU group: enable the IOMMU, or set spdk.interruptMode to false"))
	}
	return err
}

// back gives a drive that could not be opened back to the kernel, if that had it.
func (h *Host) back(serial, address, was string, why error) error {
	why = fmt.Errorf("drive %q: %w", serial, why)
	if was != pci.NVMe {
		return why
	}
	return errors.Join(why, h.Bus.Bind(address, pci.NVMe))
}

// Present returns the drive as SPDK or the kernel has it. One that neither has, but
// that is where the node's objects say, has no name: SPDK has restarted.
func (h *Host) Present(ctx context.Context, serial string) (inventory.Drive, error) {
	return h.find(ctx, serial)
}

// find returns the drive as SPDK or the kernel has it; one that neither has but whose
// address is known has no name.
func (h *Host) find(ctx context.Context, serial string) (inventory.Drive, error) {
	scan := h.Kernel.Scan(ctx)
	if len(scan.Functions) == 0 {
		// SPDK must be there before a drive is taken to it.
		if _, err := h.spdk.List(ctx); err != nil {
			return inventory.Drive{}, fmt.Errorf("drive %q: %w", serial, err)
		}
	}
	scan = h.adopt(ctx, scan)
	d, missing := scan.Find(serial)
	if missing == nil {
		if d.State != inventory.StateLive {
			return inventory.Drive{}, fmt.Errorf("%w: serial %q: its controller %s is %q, not %q", inventory.ErrNotFound, serial, d.Controller, d.State, inventory.StateLive)
		}
		h.noteAddress(serial, d.PCIAddress)
		return d, nil
	}
	known, err := h.Known(ctx)
	if err != nil {
		return inventory.Drive{}, err
	}
	for _, f := range scan.Functions {
		if f.Address == known[serial] && errors.Is(missing, inventory.ErrNotFound) {
			h.noteAddress(serial, f.Address)
			return inventory.Drive{Serial: serial, PCIAddress: f.Address, NUMANode: f.NUMANode}, nil
		}
	}
	return inventory.Drive{}, missing
}

// unused makes sure that nobody on the node uses a drive that the kernel has: nothing
// would keep SPDK from taking it away.
func (h *Host) unused(d inventory.Drive) error {
	if d.Name == "" {
		return nil
	}
	others, err := h.Kernel.OtherNamespaces(d.Controller)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	if len(others) > 0 {
		return fmt.Errorf("drive %q: %w: SPDK takes the whole controller, and it has other namespaces than 1: %s", d.Serial, storage.ErrBusy, strings.Join(others, ", "))
	}
	uses, err := h.Kernel.UsesNow(d.Name)
	if err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	if len(uses) > 0 {
		return fmt.Errorf("drive %q: %w: %s", d.Serial, storage.ErrBusy, uses[0])
	}
	return nil
}

// The kernel starts a controller after it has been bound, and shows the drive only then.
const (
	probeTime = 15 * time.Second
	probePoll = 100 * time.Millisecond
)

// giveBack detaches the drive, and waits a while for the kernel to show it.
func (h *Host) giveBack(ctx context.Context, d inventory.Drive) error {
	defer h.move()()
	h.changed(d.Serial)
	if err := h.spdk.Detach(ctx, d.Controller); err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	if err := h.Bus.Bind(d.PCIAddress, pci.NVMe); err != nil {
		return fmt.Errorf("drive %q: %w", d.Serial, err)
	}
	// A drive that takes longer is reported as missing until it is there.
	_ = wait.PollUntilContextTimeout(ctx, probePoll, probeTime, true, func(ctx context.Context) (bool, error) {
		found, err := h.Kernel.Scan(ctx).Find(d.Serial)
		return err == nil && found.State == inventory.StateLive, nil
	})
	return nil
}
