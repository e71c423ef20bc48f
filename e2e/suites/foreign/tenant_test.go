package foreign

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// These scripts write what the disk of a virtual machine may hold to the device $disk. The node's tools stand in
// for those of the tenant.
const (
	writeVolumeGroup = `vgcreate -q --devices $disk -An tenant $disk; lvcreate -q --devices $disk -An -an -Zn -Wn -L 8m -n data tenant`
	writeArray       = `mdadm --create /dev/md77 -q --run --force --level=1 --raid-devices=1 --metadata=1.2 --homehost=tenant $disk
udevadm settle; mdadm -q --stop /dev/md77`
	writeFilesystem = `mkfs.ext4 -q -F -L tenant $disk`
	writePartition  = `echo start=2048,size=16384,name=tenant | sfdisk -q --no-reread --no-tell-kernel --label gpt $disk
mkfs.ext4 -q -F -L tenant -E offset=1048576 $disk 8M`
)

// listDevices prints what a node has made of its block devices.
const listDevices = `udevadm settle; dmsetup ls; cat /proc/mdstat; find /dev/disk
for device in /sys/class/block/*; do grep -sH -e ID_FS_ -e ID_PART_ENTRY_NAME /run/udev/data/b$(cat $device/dev) || true; done`

// signOfTenant matches a line of listDevices that comes from what those scripts have written.
// An array whose number has six digits is the plugin's alignment guard.
var signOfTenant = regexp.MustCompile(`(?m)^.*(tenant|LVM2_member|linux_raid_member|md[0-9]{1,5} :).*$`)

// deviceOf returns the node's path of the raw volume that a pod has.
func deviceOf(w *world.World, v *world.Volume) string {
	w.T.Helper()
	number := w.In(v.Name, `printf %d:%d $(stat -Lc '0x%t 0x%T' `+flow.DevicePath+")")
	return "/dev/" + w.On(v.Node, "basename $(readlink /sys/dev/block/"+number+")")
}

func mustIgnoreTenant(w *world.World, node string) {
	w.T.Helper()
	if signs := signOfTenant.FindAllString(w.On(node, listDevices), -1); len(signs) > 0 {
		w.T.Fatalf("%s has acted on the content of a volume:\n%s", node, strings.Join(signs, "\n"))
	}
}

// TestNoNodeActsOnTheContentOfARawVolume runs in both labs. kubelet holds each raw volume by a loop device, and a
// pod that may only read gets another one from the plugin.
func TestNoNodeActsOnTheContentOfARawVolume(t *testing.T) {
	w := world.Open(t, namespace)
	w.Provide(suite.Partition)
	for _, node := range []string{world.NodeA, world.NodeB, world.Storage} {
		w.On(node, "modprobe raid1")
	}
	w.Part("a volume group, whose pod starts again and moves", volumeGroupMoves)
	w.Part("an array, a label and a partition table, with readers", otherContent)
	w.Part("a loop device that is attached while udev handles an earlier event", attachedDuringEvent)
	w.Part("the loop device of another driver is left to the node", loopOfAnotherDriver)
	w.Finish()
}

func volumeGroupMoves(w *world.World) {
	v := w.Create(suite.Partition, "group", "tcp", "", "32Mi")
	w.Start(world.NodeA, v)
	w.On(v.Node, "disk="+deviceOf(w, v)+"; "+writeVolumeGroup)
	for _, node := range []string{world.NodeA, world.NodeB} {
		w.Must(w.DeletePod(w.T.Context(), v.Name))
		w.Start(node, v)
		mustIgnoreTenant(w, node)
	}
	w.Remove(v)
}

func otherContent(w *world.World) {
	var volumes []*world.Volume
	for name, script := range map[string]string{"array": writeArray, "label": writeFilesystem, "table": writePartition} {
		v := w.Create(suite.Partition, name, "tcp", "", "32Mi")
		w.Start(world.NodeA, v)
		w.On(v.Node, "disk="+deviceOf(w, v)+"; "+script)
		volumes = append(volumes, v)
	}
	w.Stop(volumes...)
	w.Start(world.NodeB, volumes...)
	for _, v := range volumes {
		reader := v.Pod(v.Name+"-reader", v.Node)
		reader.ReadOnly = true
		_, err := w.StartPod(w.T.Context(), reader)
		w.Must(err)
	}
	mustIgnoreTenant(w, world.NodeB)
	// Packages trigger such events when they are upgraded.
	for _, node := range []string{world.NodeB, world.Storage} {
		for _, action := range []string{"add", "change"} {
			w.On(node, "udevadm trigger --subsystem-match=block --action="+action)
			mustIgnoreTenant(w, node)
		}
	}
	// The arrays from md900000 are the plugin's alignment guards.
	if arrays := w.On(world.NodeB, "ls /sys/block | grep ^md | grep -vxE 'md9[0-9]{5}' || true"); arrays != "" {
		w.T.Errorf("%s has the arrays %s", world.NodeB, arrays)
	}
	for _, v := range volumes {
		w.Must(w.DeletePod(w.T.Context(), v.Name+"-reader"))
	}
	w.Remove(volumes...)
}

// attachInRule attaches a loop device to a file after DISTORT's first rules have found it unattached, and before
// udev probes it. losetup does that by chance, since it creates the device just before it attaches it.
const attachInRule = `loop=$(losetup --find); udevadm settle; rule=/run/udev/rules.d/30-attach.rules
echo "KERNEL==\"${loop#/dev/}\", TEST!=\"loop/backing_file\", PROGRAM=\"$(command -v losetup) $loop %s\"" >$rule
udevadm control --reload; udevadm trigger --action=add $loop; udevadm settle
rm $rule; udevadm control --reload; echo $loop`

func attachedDuringEvent(w *world.World) {
	v := w.Create(suite.Partition, "late", "tcp", "", "32Mi")
	w.Start(world.NodeA, v)
	disk := deviceOf(w, v)
	w.On(v.Node, "disk="+disk+"; "+writeArray)
	loop := w.On(v.Node, fmt.Sprintf(attachInRule, disk))
	mustIgnoreTenant(w, v.Node)
	w.On(v.Node, "losetup --detach "+loop)
	w.Remove(v)
}

func loopOfAnotherDriver(w *world.World) {
	const image = "/var/tmp/other.img"
	disk := w.On(world.NodeA, "truncate -s 16M "+image+"; mkfs.ext4 -q -L other "+image+"; losetup --find --show "+image)
	loop, release := holdAsRawVolume(w, world.NodeA, disk)
	if properties := w.On(world.NodeA, "udevadm settle; udevadm info --query=property "+loop); !strings.Contains(properties, "ID_FS_LABEL=other") {
		w.T.Errorf("udev has not read %s:\n%s", loop, properties)
	}
	release()
	w.On(world.NodeA, "losetup --detach "+disk+"; rm "+image)
}
