package foreign

import (
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// mapFile is where kubelet bind mounts a raw volume for one pod.
const mapFile = "/var/lib/kubelet/plugins/kubernetes.io/csi/volumeDevices/pvc-of-another-driver/dev/00000000-0000-4000-8000-000000000001"

// holdAsRawVolume does what kubelet does when a pod has a device as the raw volume of another driver.
func holdAsRawVolume(w *world.World, node, device string) (loop string, release func()) {
	w.T.Helper()
	const file = "file=" + mapFile + "; "
	loop = w.On(node, file+"mkdir -p ${file%/*}; touch $file; mount --bind "+device+" $file; losetup --find --show $file")
	return loop, func() {
		w.T.Helper()
		w.On(node, "udevadm settle; losetup --detach "+loop)
		w.Until("the loop device is detached", node, "losetup --list | grep -c "+mapFile+" || true", "0")
		w.On(node, file+"umount $file; rm $file; rmdir ${file%/*} ${file%/*/*}")
	}
}
