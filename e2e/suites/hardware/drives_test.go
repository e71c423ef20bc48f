// Package hardware has drives that are unlike the lab's usual ones, and the steps of the first day.
package hardware

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// drives collects the emulator's arguments.
type drives struct {
	*world.World
	arguments []string
}

func (d *drives) medium(name string) string {
	file := filepath.Join(d.T.TempDir(), name)
	d.Must(errors.Join(os.WriteFile(file, nil, 0o600), os.Truncate(file, 256<<20)))
	d.arguments = append(d.arguments, "-blockdev", "driver=raw,discard=unmap,node-name="+name+",file.driver=file,file.discard=unmap,file.filename="+file)
	return name
}

func (d *drives) add(device string) { d.arguments = append(d.arguments, "-device", device) }

func (d *drives) reboot(arguments ...string) {
	d.Must(d.Lab.PowerOff(d.T.Context(), world.Storage))
	d.Must(d.Lab.PowerOnWith(d.T.Context(), world.Storage, arguments...))
}

// awaitState waits for a line of kubectl distort discover.
func awaitState(w *world.World, serial, state, note string) {
	w.T.Helper()
	line := regexp.MustCompile(" " + serial + " .* " + state + `\b.*` + note)
	w.Must(w.Eventually(w.T.Context(), serial+" is "+state, func(context.Context) (string, error) {
		if out := w.Distort("discover"); !line.MatchString(out) {
			return out, nil
		}
		return "", nil
	}))
}

func awaitField(w *world.World, serial, path, want string) {
	w.T.Helper()
	w.UntilKubectl(want, "get", "nvmedevices", "--field-selector=spec.serialNumber="+serial, "-o", "jsonpath={.items[*]"+path+"}")
}

// on claims a drive, and creates a volume on it.
func on(w *world.World, serial, name string, b suite.Backend) *world.Volume {
	w.Claim(serial)
	w.Kubectl("label", "--overwrite", "nvmedevices", "--field-selector=spec.serialNumber="+serial, "case="+name)
	class := b.Class("tcp", "ext4")
	class["drive-selector"] = "case=" + name
	return w.Bound(w.Request(flow.Claim{Name: name, Size: "32Mi"}, class))
}

func TestUnusualDrives(t *testing.T) {
	w := world.Open(t, "e2e-hardware")
	d := &drives{World: w}
	d.add("nvme,id=two,serial=TWO,addr=0x14")
	d.add("nvme-ns,bus=two,nsid=1,drive=" + d.medium("first"))
	d.add("nvme-ns,bus=two,nsid=5,logical_block_size=4096,physical_block_size=4096,drive=" + d.medium("native"))
	for _, slot := range []string{"15", "16"} {
		d.add("nvme-subsys,id=card" + slot)
		d.add(fmt.Sprintf("nvme,id=local%s,serial=nvme_card,subsys=card%[1]s,addr=0x%[1]s", slot))
		d.add(fmt.Sprintf("nvme-ns,bus=local%s,drive=%s", slot, d.medium("ssd"+slot)))
	}
	// Linux does not use Write Zeroes with this PCI ID.
	d.add("nvme,serial=CONSUMER,use-intel-id=on,addr=0x17,drive=" + d.medium("consumer"))
	d.add("nvme,serial=SYSTEM,addr=0x18,drive=" + d.medium("system"))
	d.reboot(d.arguments...)
	awaitState(w, "nvme_card", "Unusable", "agent.sharedSerials")

	const spare = "5ba4e000-0000-4000-8000-000000000002"
	system, consumer := world.DrivePath("SYSTEM"), world.DrivePath("CONSUMER")
	w.On(world.Storage, `printf 'label: gpt\nstart=1MiB,size=31MiB\nuuid=`+spare+`\n' | sfdisk -q `+system+"; udevadm settle; mkfs.ext4 -q "+system+"p1; mount "+system+"p1 /mnt")
	w.On(world.Storage, "yes | dd of="+consumer+" bs=1M count=64 iflag=fullblock oflag=direct; mkfs.ext4 -q -E nodiscard -L old "+consumer)
	w.Configure("agent.sharedSerials={nvme_card*},agent.blockDevices={/dev/disk/by-partuuid/" + spare + "}")

	t.Log("a used drive is wiped only on request, and one that the node uses never")
	awaitState(w, "SYSTEM", "Unusable", "is in use")
	awaitState(w, "CONSUMER", "NotBlank", `ext4 .*"old"`)
	for _, refused := range [][]string{{"wipe", "SYSTEM", "--apply"}, {"claim", "CONSUMER", "--apply"}} {
		if err := w.Lab.Plugin(t.Context(), io.Discard, refused...); err == nil {
			t.Errorf("%v succeeds", refused)
		}
	}
	t.Log(w.Distort("discover"), w.Distort("wipe", "CONSUMER"), w.On(world.Storage, "blkid -p "+consumer), w.Distort("wipe", "CONSUMER", "--apply"))
	awaitField(w, "CONSUMER", ".status.zeroing", "DiscardAndVerify")
	awaitField(w, "TWO", ".status.zeroing", "WriteZeroes")

	written := func() int {
		sectors, err := strconv.Atoi(w.On(world.Storage, "awk '{print $7}' /sys/block/$(basename "+consumer+")/stat"))
		w.Must(err)
		return sectors * 512
	}
	before, discarded := written(), on(w, "CONSUMER", "discarded", suite.Partition)
	if w.On(world.Storage, "udevadm settle; cmp -n 33554432 /dev/zero "+discarded.Device()); written()-before > 1<<20 {
		t.Errorf("%d bytes were written to create a volume", written()-before)
	}
	native := identity.NamespaceSerial("TWO", 5)
	volumes := []*world.Volume{
		discarded, on(w, "TWO", "first", suite.Partition), on(w, native, "native", suite.Partition),
		on(w, identity.SlotSerial(world.Storage, "0000:00:15.0", 1), "card-a", suite.Partition),
		on(w, identity.SlotSerial(world.Storage, "0000:00:16.0", 1), "card-b", suite.LVM),
		on(w, identity.PartitionSerial("SYSTEM", 32<<20), "spare", suite.Thin),
	}
	w.Start(world.NodeA, volumes...)
	sums := map[*world.Volume]string{}
	for _, v := range volumes {
		sums[v] = w.Write(v)
	}
	w.Stop(volumes...)

	t.Log("after a reboot each drive has its identity")
	d.reboot(d.arguments...)
	w.Start(world.NodeB, volumes...)
	for v, sum := range sums {
		w.MustHave(v, sum)
	}
	w.UntilDistort("Healthy", len(volumes), "volumes", "-n", w.Namespace)
	t.Log(w.Distort("volumes"), w.Distort("capacity"), w.Kubectl("get", "nvmedevices,nvmepartitions", "--all-namespaces"))

	t.Log("a volume with sectors of 512 bytes does not migrate to the 4Kn drive")
	w.Kubectl("label", "--overwrite", "nvmedevices", "--field-selector=spec.serialNumber="+native, "case=first")
	w.Distort("migrate", "-n", w.Namespace, "first", "--to", native, "--apply")
	w.Await(volumes[1], "says why", func(m *v1alpha1.VolumeMirror) bool {
		return strings.Contains(fmt.Sprint(m.Status.Conditions), "sectors are larger")
	})
	w.Remove(volumes...)
	w.Kubectl("delete", "nvmedeviceclaims", "--all", "--all-namespaces")
	w.On(world.Storage, "e2fsck -fn "+system+"p1 && partx --delete "+system+" && wipefs --all "+system)
	w.Finish()
	d.reboot()
}

func TestDisksAreEnlarged(t *testing.T) {
	w := world.Open(t, "e2e-enlarged")
	backends := w.Backends(world.OnDrive)
	var loops []string
	for _, b := range backends {
		loops = append(loops, w.On(world.Storage, "truncate -s 128M /var/tmp/"+b.Name+"; losetup --partscan --find --show /var/tmp/"+b.Name))
	}
	w.Configure("agent.blockDevices={" + strings.Join(loops, ",") + "}")
	var volumes []*world.Volume
	for _, b := range backends {
		volumes = append(volumes, on(w, identity.LoopSerial(world.Storage, "/var/tmp/"+b.Name), b.Name, b))
	}
	w.Start(world.NodeA, volumes...)
	var sums []string
	for i, v := range volumes {
		sums = append(sums, w.Write(v))
		w.On(world.Storage, "truncate -s 8G /var/tmp/"+v.Name+"; losetup --set-capacity "+loops[i])
	}
	w.Stop(volumes...)
	w.Start(world.NodeB, volumes...)
	for i, v := range volumes {
		awaitField(w, identity.LoopSerial(world.Storage, "/var/tmp/"+v.Name), ".status.freeText", "7.9Gi")
		w.Must(w.GrowClaim(t.Context(), v.Claim, "256Mi"))
		w.MustHave(v, sums[i])
		if !backends[i].Is(suite.Partition) {
			continue
		}
		if said := w.On(world.Storage, "sfdisk --verify "+loops[i]+" 2>&1"); !strings.HasPrefix(said, loops[i]+":\nNo errors detected.") {
			t.Errorf("sfdisk says: %s", said)
		}
	}
	w.Finish(volumes...)
	for i, v := range volumes {
		w.On(world.Storage, "losetup --detach "+loops[i]+"; rm /var/tmp/"+v.Name)
	}
}
