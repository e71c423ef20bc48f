package guest

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Drive is an emulated NVMe drive, as the emulator's command line and its
// control socket (device_add) take it.
type Drive struct {
	Driver string `json:"driver"`
	ID     string `json:"id"`
	// Medium is the name of the block device behind it.
	Medium string `json:"drive,omitempty"`
	Serial string `json:"serial"`
	// Slot is the root port that it is in.
	Slot string `json:"bus"`
}

// FindDrive returns the drive of a node with that serial number.
func FindDrive(node layout.Node, serial string) (Drive, error) {
	i := slices.Index(node.Drives, serial)
	if i < 0 {
		return Drive{}, fmt.Errorf("guest %s has no drive %q; it has %v", node.Name, serial, node.Drives)
	}
	return Drive{Driver: "nvme", ID: "drive-" + serial, Medium: serial, Serial: serial, Slot: fmt.Sprintf("slot%d", i)}, nil
}

// DriveFormat is that of the file behind a drive. qcow2 gives the drive a write cache that is really volatile: the
// emulator has the places of newly written blocks in its memory until the guest flushes. Tests read SPDK's first drive by offset.
func DriveFormat(serial string) string {
	if serial == layout.SPDKDrive() {
		return "raw"
	}
	return "qcow2"
}

// SpareSlot is an empty root port of every guest, for a drive of another.
const SpareSlot = "spare"

// spareChassis is a number that no slot of a drive has.
const spareChassis = "100"

// arguments are those of the emulator's command line. A root port of its own
// makes a drive removable; its medium is a block device that stays when the
// drive is pulled out.
//
// The namespace that QEMU 7.2 adds by itself fails every Copy command, which the controller
// offers and by which SPDK copies on write. So a drive for SPDK has a namespace device.
func (d Drive) arguments(number int, file string, spdk bool) []string {
	medium := d.Medium
	var namespace []string
	if spdk {
		// As JSON too, or it would be created before its controller.
		namespace, d.Medium = []string{"-device", fmt.Sprintf(`{"driver":"nvme-ns","drive":%q,"bus":%q}`, medium, d.ID)}, ""
	}
	device, err := json.Marshal(d)
	if err != nil {
		panic(err) // strings can always be marshalled
	}
	return append([]string{
		"-device", fmt.Sprintf("pcie-root-port,id=%s,chassis=%d", d.Slot, number+1),
		"-blockdev", "driver=" + DriveFormat(d.Serial) + ",cache.no-flush=on,node-name=" + medium + ",file.driver=file,file.filename=" + escape(file),
		"-device", string(device),
	}, namespace...)
}
