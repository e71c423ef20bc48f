package powerloss

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// One reboot of the storage node serves two purposes: the node sees what tenants wrote before
// the agent runs, and an address and a drive come back after the agent has started.
func TestARebootWithTenantsLabelsAndLateHardware(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	early, late := layout.Drives()[0], layout.Drives()[1]
	w.Claim(late)
	onLateDrive := w.Create(suite.Partition, "late-drive", "tcp", "ext4", "64Mi")
	w.Claim(early)
	w.Must(w.Cordon(ctx, late, true))

	// The first volume of a drive begins at 4 MiB.
	w.On(storage, "echo earlier-owner | dd of="+world.DrivePath(early)+" bs=1M seek=20 conv=fsync,notrunc 2>/dev/null")
	luks, lvm, md := w.Create(suite.Partition, "luks", "tcp", "", "64Mi"), w.Create(suite.Partition, "lvm", "tcp", "", "32Mi"), w.Create(suite.Partition, "md", "tcp", "", "32Mi")
	if got := w.On(storage, "dd if="+luks.Device()+` bs=1M iflag=direct 2>/dev/null | tr -d '\000' | wc -c`); got != "0" {
		t.Errorf("a new volume has %s bytes that are not zero", got)
	}
	ready := w.Create(suite.Partition, "ready", "tcp", "ext4", "64Mi")
	onLateLink := []*world.Volume{w.Create(suite.Partition, "late-link-1", "rdma", "ext4", "64Mi"), w.Create(suite.Partition, "late-link-2", "rdma", "ext4", "64Mi")}
	inUse := slices.Concat([]*world.Volume{ready, onLateDrive}, onLateLink)
	for i, v := range inUse {
		w.Must(w.CreatePod(ctx, v.Pod(v.Name, layout.Consumers()[i%2])))
	}
	w.On(storage, `printf 'SKUL\272\276\000\002' | dd of=`+luks.Device()+" conv=fsync 2>/dev/null")
	writeLabels(w, map[*world.Volume]string{lvm: volumeGroupLabel, md: arrayLabel})
	for i, v := range inUse {
		w.Must(w.WaitRunning(ctx, v.Name, layout.Consumers()[i%2]))
		w.KeepWriting(v)
	}

	w.Must(w.Lab.PowerOff(ctx, storage))
	w.Must(w.RunAgent(ctx, storage, false)) // until the hardware is gone
	w.PowerOn(storage)
	w.On(storage, "rdma link delete rxe0")
	w.Must(w.Lab.Unplug(storage, late))
	w.Until("the drive is gone", storage, "lsblk -dno SERIAL | grep -c "+late+" || true", "0")
	w.Must(w.RunAgent(ctx, storage, true))
	w.MustWriteOn(ready)
	w.Until("the host of the late drive waits", world.NodeB, "cat /sys/class/nvme/*/nvme*/ana_state | grep -c inaccessible || true", "1")
	waiting := w.Written(onLateDrive)
	w.MustWriteOn(ready)
	if now := w.Written(onLateDrive); now != waiting {
		t.Errorf("%d writes were acknowledged without the drive", now-waiting)
	}

	w.On(storage, "rdma link add rxe0 type rxe netdev eth0")
	w.Must(w.Lab.Plug(storage, late))
	for _, v := range inUse {
		w.MustWriteOn(v)
	}
	w.Until("the placeholder is gone", storage, "losetup -a | grep -c distort-standby || true", "0")

	device, err := w.DeviceName(ctx, early)
	w.Must(err)
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionMediaUsable, v1alpha1.ReasonOwnLabel)
	w.Must(err)
	for v, label := range map[*world.Volume]string{lvm: "LVM2_member", md: "linux_raid_member"} {
		if got := w.On(storage, "blkid -p -o value -s TYPE "+v.Device()); got != label {
			t.Errorf("%s holds %q, want %s", v.Name, got, label)
		}
		if seen := w.On(storage, "udevadm info -q property "+v.Device()); strings.Contains(seen, label) || strings.Contains(seen, "LVM_VG_NAME") {
			t.Errorf("udev has read the label in %s:\n%s", v.Name, seen)
		}
	}
	if active := w.On(storage, "ls /sys/block | grep -E '^(md|dm-)' || true"); active != "" {
		t.Errorf("the storage node has activated %s", active)
	}
	for _, v := range inUse {
		w.MustHaveEveryWrite(v)
	}
	w.Must(w.Cordon(ctx, late, false))
	w.Finish(append(inUse, luks, lvm, md)...)
}
