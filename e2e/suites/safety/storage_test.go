package safety

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// One reboot of the storage node serves two purposes: the node sees what tenants wrote before
// the agent runs, and an address and a drive come back after the agent has started.
func TestARebootWithTenantsLabelsAndLateHardware(t *testing.T) {
	w, ctx := open(t), t.Context()
	early, late := layout.Drives()[0], layout.Drives()[1]
	w.claim(late)
	onLateDrive := w.provision("late-drive", "tcp", "ext4", "64Mi")
	w.claim(early)
	w.cordon(late, `"true"`)

	// The first volume of a drive begins at 4 MiB.
	w.on(storage, "echo earlier-owner | dd of="+drivePath(early)+" bs=1M seek=20 conv=fsync,notrunc 2>/dev/null")
	luks, lvm, md := w.provision("luks", "tcp", "", "64Mi"), w.provision("lvm", "tcp", "", "32Mi"), w.provision("md", "tcp", "", "32Mi")
	if got := w.on(storage, "dd if="+luks.device()+` bs=1M iflag=direct 2>/dev/null | tr -d '\000' | wc -c`); got != "0" {
		t.Errorf("a new volume has %s bytes that are not zero", got)
	}
	ready := w.provision("ready", "tcp", "ext4", "64Mi")
	onLateLink := []*volume{w.provision("late-link-1", "rdma", "ext4", "64Mi"), w.provision("late-link-2", "rdma", "ext4", "64Mi")}
	inUse := slices.Concat([]*volume{ready, onLateDrive}, onLateLink)
	for i, v := range inUse {
		w.must(w.CreatePod(ctx, v.pod(v.name, layout.Consumers()[i%2])))
	}
	// Labels as tenants write them, made in files so that the node has never used them. udev
	// would assemble the array from such a file.
	w.on(storage, fmt.Sprintf(`cd /run; printf 'SKUL\272\276\000\002' | dd of=%s conv=fsync 2>/dev/null
udevadm control --stop-exec-queue; truncate -s 32M label; loop=$(losetup -f --show label)
export DM_DISABLE_UDEV=1 MDADM_NO_UDEV=1; vgcreate -q tenant $loop; lvcreate -q -an -Zn -L 8M -n data tenant; dd if=$loop of=%s bs=1M count=2 conv=fsync 2>/dev/null; wipefs -aq $loop
mdadm --create /dev/md9 -q --run --level=1 --raid-devices=1 --force $loop; mdadm -q --stop /dev/md9
dd if=$loop of=%s bs=1M count=1 conv=fsync 2>/dev/null; wipefs -aq $loop; losetup -d $loop; rm label; udevadm control --start-exec-queue`, luks.device(), lvm.device(), md.device()))
	for i, v := range inUse {
		w.must(w.WaitRunning(ctx, v.name, layout.Consumers()[i%2], patience))
		w.keepWriting(v)
	}

	w.must(w.lab.PowerOff(ctx, storage))
	w.must(w.lab.PowerOn(ctx, storage))
	w.on(storage, "rdma link delete rxe0")
	w.must(w.lab.Unplug(storage, late))
	w.mustWriteOn(ready)
	w.until("the host of the late drive waits", nodeB, "cat /sys/class/nvme/*/nvme*/ana_state | grep -c inaccessible || true", "1")
	waiting := w.written(onLateDrive)
	w.mustWriteOn(ready)
	if now := w.written(onLateDrive); now != waiting {
		t.Errorf("%d writes were acknowledged without the drive", now-waiting)
	}

	w.on(storage, "rdma link add rxe0 type rxe netdev eth0")
	w.must(w.lab.Plug(storage, late))
	for _, v := range inUse {
		w.mustWriteOn(v)
	}
	w.until("the placeholder is gone", storage, "losetup -a | grep -c distort-standby || true", "0")

	device, err := w.DeviceName(ctx, early)
	w.must(err)
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionMediaUsable, v1alpha1.ReasonOwnLabel)
	w.must(err)
	for v, label := range map[*volume]string{lvm: "LVM2_member", md: "linux_raid_member"} {
		if got := w.on(storage, "blkid -p -o value -s TYPE "+v.device()); got != label {
			t.Errorf("%s holds %q, want %s", v.name, got, label)
		}
		if seen := w.on(storage, "udevadm info -q property "+v.device()); strings.Contains(seen, label) || strings.Contains(seen, "LVM_VG_NAME") {
			t.Errorf("udev has read the label in %s:\n%s", v.name, seen)
		}
	}
	if active := w.on(storage, "ls /sys/block | grep -E '^(md|dm-)' || true"); active != "" {
		t.Errorf("the storage node has activated %s", active)
	}
	for _, v := range inUse {
		if got := w.in(v.name, `awk '$1 != NR-1 {print "line " NR " is " $1; exit}' `+flow.DataDir+"/log"); got != "" {
			t.Errorf("%s: %s", v.name, got)
		}
	}
	w.cordon(late, "null")
	w.finish(append(inUse, luks, lvm, md)...)
}

// drivePath is a shell expression for the device of a drive.
func drivePath(serial string) string {
	return "/dev/$(lsblk -dno NAME,SERIAL | awk '$2 == \"" + serial + "\" {print $1}')"
}

// cordon sets the annotation that keeps new volumes off a drive to a JSON value.
func (w *world) cordon(serial, value string) {
	w.t.Helper()
	name, err := w.DeviceName(w.t.Context(), serial)
	w.must(err)
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, v1alpha1.CordonedAnnotation, value)
	w.must(w.Client().Patch(w.t.Context(), &v1alpha1.NVMeDevice{ObjectMeta: metav1.ObjectMeta{Name: name}}, client.RawPatch(client.Merge.Type(), patch)))
}
