package powerloss

import (
	"fmt"

	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// These scripts write a label to the device $loop, as a tenant writes it to its volume.
const (
	volumeGroupLabel = `export DM_DISABLE_UDEV=1
vgcreate -q --devices $loop tenant $loop
lvcreate -q --devices $loop -an -Zn -L 8M -n data tenant`
	arrayLabel = `export MDADM_NO_UDEV=1
mdadm --create /dev/md9 -q --run --level=1 --metadata=1.2 --raid-devices=1 --force $loop
mdadm -q --stop /dev/md9`
)

// writeLabels runs each script on a loop device of the storage node and copies the label to the volume,
// so that the node has never used the label there. udev is stopped meanwhile, since it would assemble the array.
//
// Each script gets its own loop device, because a device can stay claimed for a moment after
// a tool has ended. For the same reason dd erases the label, and not wipefs.
func writeLabels(w *world.World, scripts map[*world.Volume]string) {
	w.T.Helper()
	w.On(storage, "udevadm settle; udevadm control --stop-exec-queue")
	loops := map[*world.Volume]string{}
	for v := range scripts {
		loops[v] = w.On(storage, "truncate -s 32M /run/label; losetup --find --show /run/label; rm /run/label")
	}
	for v, script := range scripts {
		w.On(storage, fmt.Sprintf("loop=%s\n%s", loops[v], script))
		w.On(storage, fmt.Sprintf("dd if=%s of=%s bs=1M count=2 conv=fsync status=none", loops[v], v.Device()))
		w.On(storage, fmt.Sprintf("dd if=/dev/zero of=%[1]s bs=1M count=2 conv=fsync status=none; losetup --detach %[1]s", loops[v]))
	}
	w.On(storage, "udevadm control --start-exec-queue")
}
