package foreign

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// listed is a drive as kubectl distort discover lists it.
type listed struct{ Serial, State, Note string }

func discover(w *world.World, serial string) listed {
	w.T.Helper()
	var all []listed
	w.Must(json.Unmarshal([]byte(w.Distort("discover", "-o", "json")), &all))
	for _, d := range all {
		if d.Serial == serial {
			return d
		}
	}
	return listed{}
}

// awaitListed makes the agent scan, and waits until discover has the drive in a state, with a text in its note.
func awaitListed(w *world.World, serial, state, note string) {
	w.T.Helper()
	w.On(world.Storage, "echo change >/sys/block/$(basename "+world.DrivePath(serial)+")/device/uevent")
	w.Must(w.Eventually(w.T.Context(), serial+" is "+state, func(context.Context) (string, error) {
		if d := discover(w, serial); d.State != state || !strings.Contains(d.Note, note) {
			return fmt.Sprintf("%+v", d), nil
		}
		return "", nil
	}))
}

// rawDrive is a drive that a pod uses as the raw volume of another driver. In a cloud, such volumes are NVMe drives too.
type rawDrive struct {
	*world.World
	serial, path string
}

// writeRecords writes data that has no signature, at an offset in MiB. It returns a check that the data is still there.
func (d rawDrive) writeRecords(offset int) (mustBeIntact func()) {
	d.On(world.Storage, fmt.Sprintf("yes records of a database | dd of=%s bs=1M seek=%d count=1 iflag=fullblock conv=fsync", d.path, offset))
	checksum := fmt.Sprintf("dd if=%s bs=1M count=%d iflag=direct | md5sum", d.path, offset+1)
	written := d.On(world.Storage, checksum)
	return func() {
		d.T.Helper()
		if d.On(world.Storage, checksum) != written {
			d.T.Fatalf("the pod's data on drive %s was overwritten", d.serial)
		}
	}
}

func (d rawDrive) erase() {
	d.On(world.Storage, "wipefs -q --all "+d.path+"; dd if=/dev/zero of="+d.path+" bs=1M count=4 oflag=direct")
	awaitListed(d.World, d.serial, "Available", "")
}

func TestADriveThatAPodHasAsARawVolumeIsNeverTaken(t *testing.T) {
	w, serial := world.Open(t, namespace), layout.Drives()[2]
	path := w.On(world.Storage, "echo "+world.DrivePath(serial))
	part := func(name string, run func(rawDrive)) {
		w.Part(name, func(w *world.World) {
			d := rawDrive{w, serial, path}
			d.erase()
			run(d)
		})
	}
	part("by claim --all", claimAll)
	for _, b := range w.Backends(world.OnDrive) {
		part("by the first volume of "+b.Name, func(d rawDrive) { usedAfterClaim(d, b) })
	}
	part("by the first volume in a table that an earlier one has left", func(d rawDrive) {
		useAndRelease(d.T, d.Flow, d.serial)
		usedAfterClaim(d, suite.Partition)
	})
	part("by wipe", wipe)
	w.Finish()
}

func claimAll(d rawDrive) {
	_, release := holdAsRawVolume(d.World, world.Storage, d.path)
	mustBeIntact := d.writeRecords(0)
	awaitListed(d.World, d.serial, "Unusable", mapFile)
	d.Distort("claim", "--all", "--node", world.Storage, "--apply")
	claimed := strings.Fields(d.Kubectl("get", "nvmedeviceclaims", "--all-namespaces", "-o", "jsonpath={.items[*].spec.serialNumber}"))
	if len(claimed) != 2 || strings.Contains(strings.Join(claimed, " "), d.serial) {
		d.T.Fatalf("claimed are %v, want the two drives other than %s", claimed, d.serial)
	}
	mustBeIntact()
	d.Kubectl("delete", "nvmedeviceclaims", "--all", "--all-namespaces")
	release()
}

// holdUnseen attaches a loop device through a device node that no scan can relate to the drive. So only the
// check before a write can notice this use.
func holdUnseen(w *world.World, device string) (loop string) {
	w.T.Helper()
	return w.On(world.Storage, "node=/dev/of-another-driver; mknod $node b $(stat -c '%Hr %Lr' "+device+"); losetup --find --show $node; rm $node")
}

func usedAfterClaim(d rawDrive, b suite.Backend) {
	ctx := d.T.Context()
	d.Must(d.ClaimDrives(ctx, []string{d.serial}))
	loop := holdUnseen(d.World, d.path)
	mustBeIntact := d.writeRecords(2)
	v := d.Request(flow.Claim{Name: "first", Size: "32Mi"}, b.Class("tcp", "ext4"))
	d.Must(d.Eventually(ctx, "the agent refuses the volume", func(context.Context) (string, error) {
		mustBeIntact()
		messages := d.Kubectl("get", "nvmepartitions", "--all-namespaces", "-o", "jsonpath={.items[*].status.conditions[*].message}")
		if !strings.Contains(messages, strings.TrimPrefix(loop, "/dev/")) {
			return "the volume says: " + messages, nil
		}
		return "", nil
	}))
	mustBeIntact()
	d.On(world.Storage, "losetup --detach "+loop)
	d.Remove(d.Bound(v))
	d.Must(d.ReleaseDrives(ctx, []string{d.serial}))
}

func wipe(d rawDrive) {
	d.On(world.Storage, "echo size=64M | sfdisk -q --label gpt "+d.path+"; udevadm settle")
	awaitListed(d.World, d.serial, "NotBlank", "gpt")
	loop := holdUnseen(d.World, d.path+"p1")
	var out strings.Builder
	err := d.Lab.Plugin(d.T.Context(), &out, "wipe", d.serial, "--apply")
	if !strings.Contains(out.String(), "is in use (loop device)") {
		d.T.Errorf("wipe has not refused the drive (%v):\n%s", err, out.String())
	}
	if table := d.On(world.Storage, "blkid -p -o value -s PTTYPE "+d.path); table != "gpt" {
		d.T.Errorf("the drive has the partition table %q, want gpt", table)
	}
	d.On(world.Storage, "losetup --detach "+loop)
	d.Distort("wipe", d.serial, "--apply")
}
