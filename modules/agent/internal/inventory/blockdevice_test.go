package inventory_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/identity"
)

// blockHost was recorded with a virtio disk that holds the root filesystem, zram0, and
// these loop devices: loop0 with one partition, loop1 with sectors of 4096 bytes, loop2
// at an offset, loop3 on loop0p1, and loop7 without a file.
const (
	blockHost    = "virtio-and-loops"
	virtioSerial = "10485966645516603137"
	byID         = "/dev/disk/by-id/virtio-" + virtioSerial
	byPath       = "/dev/disk/by-path/pci-0000:00:02.0"
	storageNode  = "storage-1"
)

// naming configures the paths. A recording has no device nodes, so each path leads to
// the device of its base name, or of the name that links has for it.
func naming(paths ...string) func(*inventory.Config) {
	links := map[string]string{byID: "vda", byPath: "vda", "/dev/block/254:0": "vda", "/dev/mine": "loop0"}
	return func(c *inventory.Config) {
		c.NodeName, c.BlockDevices = storageNode, paths
		c.DeviceNumber = func(path string) (inventory.DevNum, error) {
			name, linked := links[path]
			if !linked {
				name = filepath.Base(path)
			}
			for _, class := range []string{"block", "class/block"} {
				if b, err := os.ReadFile(filepath.Join(c.Roots.Sys, class, name, "dev")); err == nil {
					return inventory.ParseDevNum(strings.TrimSpace(string(b)))
				}
			}
			return inventory.DevNum{}, fs.ErrNotExist
		}
	}
}

func onlyDrive(t *testing.T, r *inventory.Reader) inventory.Drive {
	t.Helper()
	scan := r.Scan(t.Context())
	if len(scan.Drives) != 1 || !scan.Complete {
		t.Fatalf("want a complete scan with one drive, got %+v", scan)
	}
	return scan.Drives[0]
}

func TestBlockDevicesAreNotInventoryByDefault(t *testing.T) {
	if diff := cmp.Diff(inventory.Scan{Complete: true}, newReader(t, unpack(t, blockHost)).Scan(t.Context())); diff != "" {
		t.Errorf("scan (-want +got):\n%s", diff)
	}
}

func TestNamedBlockDevicesBecomeDrivesOnce(t *testing.T) {
	r := newReader(t, unpack(t, blockHost), naming(byID, byPath, "/dev/loop0", "/dev/mine", "/dev/loop1", "/dev/loop7", "/dev/disk/by-id/elsewhere"))
	scan := r.Scan(t.Context())
	drive := func(serial, model, path, name string, dev inventory.DevNum, size, block int64) inventory.Drive {
		return inventory.Drive{Serial: serial, Model: model, NamedPath: path, NUMANode: -1, Controller: name, State: inventory.StateLive,
			Name: name, Path: "/dev/" + name, Dev: dev, SizeBytes: size, BlockBytes: block}
	}
	drives := []inventory.Drive{
		drive(virtioSerial, "virtio disk", byID, "vda", inventory.DevNum{Major: 254}, 256<<30, 512),
		drive(identity.LoopSerial(storageNode, "/var/tmp/drive-a.img"), "loop device", "/dev/loop0", "loop0", inventory.DevNum{Major: 7}, 64<<20, 512),
		// Its file has 512 bytes more, which are not a whole sector.
		drive(identity.LoopSerial(storageNode, "/var/tmp/drive-b.img"), "loop device", "/dev/loop1", "loop1", inventory.DevNum{Major: 7, Minor: 1}, 64<<20, 4096),
	}
	if !scan.Complete || len(scan.Problems) > 0 || len(scan.Drives) != len(drives) {
		t.Fatalf("scan = %+v", scan)
	}
	for _, want := range drives {
		got, err := scan.Find(want.Serial)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%v (-want +got):\n%s", err, diff)
		}
	}
	want := []inventory.BlockDevice{
		{Path: byID, Name: "vda"}, {Path: byPath, Name: "vda"}, {Path: "/dev/loop0", Name: "loop0"}, {Path: "/dev/mine", Name: "loop0"},
		{Path: "/dev/loop1", Name: "loop1"}, {Path: "/dev/loop7"}, {Path: "/dev/disk/by-id/elsewhere"},
	}
	if diff := cmp.Diff(want, scan.BlockDevices); diff != "" {
		t.Errorf("block devices (-want +got):\n%s", diff)
	}
	if uses, err := r.Uses("vda"); err != nil || len(uses) != 1 || uses[0].Detail != "at /" {
		t.Errorf("uses of the root disk = %v, %v", uses, err)
	}
}

// A refusal leaves the scan complete: placement on the node's other drives goes on.
func TestRefusedBlockDevices(t *testing.T) {
	for name, tc := range map[string]struct {
		path, says string
		deny       []string
		attributes map[string]string
	}{
		"partition":               {path: "/dev/loop0p1", says: "is a partition of loop0; must be one of a virtio"},
		"another kind":            {path: "/dev/zram0", says: "is zram0; must be a loop device"},
		"kernel name":             {path: "/dev/vda", says: "must be a stable path"},
		"device number":           {path: "/dev/block/254:0", says: "must be a stable path"},
		"loop at an offset":       {path: "/dev/loop2", says: "offset 1048576"},
		"loop on a partition":     {path: "/dev/loop3", says: "backed by the device /dev/loop0p1"},
		"denied by serial number": {path: byID, deny: []string{virtioSerial}, says: "deny-list as " + virtioSerial},
		"denied by PCI address":   {path: byID, deny: []string{"0000:00:02.0"}, says: "deny-list as 0000:00:02.0"},
		"odd sectors":             {path: "/dev/loop0", attributes: map[string]string{"queue/logical_block_size": "2048"}, says: "2048 bytes; must be 512 or 4096"},
		"empty":                   {path: "/dev/loop0", attributes: map[string]string{"size": "0"}, says: "size 0"},
		"without partitions":      {path: "/dev/loop0", attributes: map[string]string{"ext_range": "1"}, says: "--partscan"},
		"zoned":                   {path: "/dev/loop0", attributes: map[string]string{"queue/zoned": "host-managed"}, says: "zoned"},
	} {
		t.Run(name, func(t *testing.T) {
			roots := unpack(t, blockHost)
			for attribute, value := range tc.attributes {
				write(t, roots.Sys+"/block/loop0/"+attribute, value+"\n")
			}
			scan := newReader(t, roots, naming(tc.path), func(c *inventory.Config) { c.Deny = tc.deny }).Scan(t.Context())
			if len(scan.Drives) > 0 || !scan.Complete || !strings.Contains(scan.BlockDevices[0].Refusal, tc.says) {
				t.Errorf("scan = %+v, want a refusal that says %q", scan, tc.says)
			}
		})
	}
}

// withRemoteVolumes is a host with a PCIe drive, nvme0n1, and a remote volume, nvme1n1.
// Its recording lacks the links by device number.
func withRemoteVolumes(t *testing.T) (roots inventory.Roots, remote string) {
	t.Helper()
	roots = unpack(t, "ini-two-volumes")
	if err := os.MkdirAll(roots.Sys+"/dev/block", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"nvme0n1", "nvme1n1"} {
		dev, err := os.ReadFile(roots.Sys + "/block/" + name + "/dev")
		if err != nil {
			t.Fatal(err)
		}
		remote = strings.TrimSpace(string(dev))
		if err := os.Symlink("../../block/"+name, roots.Sys+"/dev/block/"+remote); err != nil {
			t.Fatal(err)
		}
	}
	return roots, remote
}

func TestNamingNVMeNamespacesAddsNoDrive(t *testing.T) {
	roots, _ := withRemoteVolumes(t)
	scan := newReader(t, roots, naming("/dev/nvme0n1", "/dev/nvme1n1")).Scan(t.Context())
	if diff := cmp.Diff(newReader(t, roots).Scan(t.Context()).Drives, scan.Drives); diff != "" {
		t.Errorf("drives (-unnamed +named):\n%s", diff)
	}
	for _, d := range scan.BlockDevices {
		if !strings.Contains(d.Refusal, "is NVMe namespace") {
			t.Errorf("%s: refusal %q", d.Path, d.Refusal)
		}
	}
}

func TestLoopDeviceOnAVolumeIsRefused(t *testing.T) {
	roots, remote := withRemoteVolumes(t)
	unpackInto(t, filepath.Dir(roots.Sys), blockHost)
	for name, mount := range map[string]string{
		"remote volume": remote + " / /var/tmp rw - ext4 /dev/nvme1n1 rw",
		"NFS dataset":   "0:60 / /var/tmp rw - nfs4 10.0.0.1:" + identity.ExportPath("uid") + " rw",
	} {
		write(t, roots.Proc+"/1/mountinfo", "32 2 254:0 / / rw - ext4 /dev/vda rw\n40 32 "+mount+"\n")
		if got := newReader(t, roots, naming("/dev/loop0")).Scan(t.Context()).BlockDevices[0]; !strings.Contains(got.Refusal, "on a DISTORT volume") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestSerialOfALoopDeviceFollowsItsFile(t *testing.T) {
	roots := unpack(t, blockHost)
	first, second := newReader(t, roots, naming("/dev/loop0")), newReader(t, roots, naming("/dev/loop1"))
	serial := onlyDrive(t, first).Serial
	elsewhere := newReader(t, roots, naming("/dev/loop0"), func(c *inventory.Config) { c.NodeName = "storage-2" })
	if onlyDrive(t, elsewhere).Serial == serial {
		t.Error("the same file on another node has the same serial number")
	}
	write(t, roots.Sys+"/block/loop1/loop/backing_file", "/var/tmp/drive-a.img (deleted)\n")
	if got := onlyDrive(t, second).Serial; got != serial {
		t.Errorf("the file under another number has serial number %s, was %s", got, serial)
	}
	if _, err := newReader(t, roots, naming("/dev/loop0", "/dev/loop1")).Scan(t.Context()).Find(serial); err == nil || !strings.Contains(err.Error(), "/dev/loop0 and /dev/loop1") {
		t.Errorf("two devices on one file: %v", err)
	}
	write(t, roots.Sys+"/block/loop0/loop/backing_file", "/var/tmp/other.img\n")
	if onlyDrive(t, first).Serial == serial {
		t.Error("another file under the same number has the same serial number")
	}
}

func TestSerialOfADisk(t *testing.T) {
	const long = "an identifier of more than twenty characters"
	for own, want := range map[string]string{"": identity.PathSerial(storageNode, byPath), "  PADDED ": "PADDED", long: identity.LongIDSerial(long)} {
		roots := unpack(t, blockHost)
		write(t, roots.Sys+"/block/vda/serial", own)
		if got := onlyDrive(t, newReader(t, roots, naming(byPath))).Serial; got != want {
			t.Errorf("identifier %q gives serial number %q, want %q", own, got, want)
		}
	}
}

func TestSerialOfAVirtioDiskIsReadOnceForEachDisk(t *testing.T) {
	roots := unpack(t, blockHost)
	r := newReader(t, roots, naming(byPath))
	onlyDrive(t, r)
	write(t, roots.Sys+"/block/vda/serial", "NEXT")
	if got := onlyDrive(t, r).Serial; got != virtioSerial {
		t.Errorf("the serial number was read again: %q", got)
	}
	write(t, roots.Sys+"/block/vda/diskseq", "99\n")
	if got := onlyDrive(t, r).Serial; got != "NEXT" {
		t.Errorf("another disk in the slot has serial number %q", got)
	}
}

func TestUnreadableBlockDeviceIsNotTakenForAbsent(t *testing.T) {
	roots := unpack(t, blockHost)
	write(t, roots.Sys+"/block/loop0/size", "many\n")
	if scan := newReader(t, roots, naming("/dev/loop0")).Scan(t.Context()); scan.Complete || !strings.Contains(scan.BlockDevices[0].Refusal, "cannot be read") {
		t.Errorf("scan = %+v", scan)
	}
}

func TestPathsThatLeadToNoBlockDevice(t *testing.T) {
	roots := unpack(t, blockHost)
	roots.Dev = t.TempDir()
	write(t, roots.Dev+"/file", "")
	if err := os.Symlink("nowhere", roots.Dev+"/dangling"); err != nil {
		t.Fatal(err)
	}
	r := newReader(t, roots, func(c *inventory.Config) {
		c.NodeName, c.BlockDevices = storageNode, []string{"/dev/file", "/dev/dangling"}
	})
	want := inventory.Scan{Complete: true, BlockDevices: []inventory.BlockDevice{{Path: "/dev/file", Refusal: "is not a block device"}, {Path: "/dev/dangling"}}}
	if diff := cmp.Diff(want, r.Scan(t.Context())); diff != "" {
		t.Errorf("scan (-want +got):\n%s", diff)
	}
}
