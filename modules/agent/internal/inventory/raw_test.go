package inventory_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

const (
	mapFile = "/var/lib/kubelet/plugins/kubernetes.io/csi/volumeDevices/pvc-of-another-driver/dev/00000000-0000-4000-8000-000000000001"
	// bindMount was recorded on Linux 6.12, after mount --bind /dev/nvme2n1 to the map file.
	bindMount = "40 25 0:6 /nvme2n1 " + mapFile + " rw,relatime shared:6 - devtmpfs devtmpfs rw,size=746056k,nr_inodes=186514,mode=755,inode64\n"
)

func TestUsesFindsADriveThatIsARawVolume(t *testing.T) {
	for name, tc := range map[string]struct {
		// mounted is the node that is bind mounted, and backingFile that of a loop device.
		mounted, backingFile string
		want                 []inventory.Use
	}{
		"as kubelet holds it": {"nvme1n1", mapFile, []inventory.Use{{Device: "nvme1n1", Kind: inventory.UsedByBindMount, Detail: "at " + mapFile}}},
		"a bind mount of a partition": {
			mounted: "nvme1n1p9", want: []inventory.Use{{Device: "nvme1n1p9", Kind: inventory.UsedByBindMount, Detail: "at " + mapFile}},
		},
		"a loop device over the drive": {
			backingFile: "/dev/nvme1n1", want: []inventory.Use{{Device: "nvme1n1", Kind: inventory.UsedByLoop, Detail: "by loop3"}},
		},
		"a loop device over a partition": {
			backingFile: "/dev/nvme1n1p1", want: []inventory.Use{{Device: "nvme1n1p1", Kind: inventory.UsedByLoop, Detail: "by loop3"}},
		},
		"a drive with a longer name":     {mounted: "nvme1n10", backingFile: "/dev/nvme1n10"},
		"an earlier device of this name": {mounted: "nvme1n1//deleted", backingFile: "/dev/nvme1n1 (deleted)"},
	} {
		t.Run(name, func(t *testing.T) {
			roots := unpack(t, "target-nvmet-full")
			if tc.mounted != "" {
				mounts, err := os.ReadFile(roots.Proc + "/1/mountinfo")
				if err != nil {
					t.Fatal(err)
				}
				write(t, roots.Proc+"/1/mountinfo", string(mounts)+strings.Replace(bindMount, "nvme2n1", tc.mounted, 1))
			}
			write(t, roots.Sys+"/block/loop2/dev", "7:2\n") // not attached
			if tc.backingFile != "" {
				write(t, roots.Sys+"/block/loop3/loop/backing_file", tc.backingFile+"\n")
			}
			got, err := newReader(t, roots).Uses("nvme1n1")
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("uses (-want +got):\n%s", diff)
			}
		})
	}
}

func TestUsesFindsARecordedLoopDeviceOverAPartition(t *testing.T) {
	got, err := newReader(t, unpack(t, blockHost)).Uses("loop0")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]inventory.Use{{Device: "loop0p1", Kind: inventory.UsedByLoop, Detail: "by loop3"}}, got); diff != "" {
		t.Errorf("uses (-want +got):\n%s", diff)
	}
}

func TestANamedPartitionIsInUseWhenItsDiskIsARawVolume(t *testing.T) {
	roots := unpack(t, "target-nvmet-full")
	partition := roots.Sys + "/block/nvme1n1/nvme1n1p9"
	write(t, partition+"/uevent", "")
	for _, link := range []string{roots.Sys + "/dev/block/259:6", roots.Sys + "/class/block/nvme1n1p9"} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o755), os.Symlink(partition, link)); err != nil {
			t.Fatal(err)
		}
	}
	write(t, roots.Sys+"/block/loop3/loop/backing_file", "/dev/nvme1n1\n")
	r := newReader(t, roots, naming("/dev/disk/by-partlabel/distort"), func(c *inventory.Config) {
		c.DeviceNumber = func(string) (inventory.DevNum, error) { return inventory.DevNum{Major: 259, Minor: 6}, nil }
	})
	if named := r.Scan(t.Context()).BlockDevices; named[0].Name != "nvme1n1p9" || named[0].Refusal != "" {
		t.Fatalf("the named partition is %+v", named)
	}
	got, err := r.Uses("nvme1n1p9")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]inventory.Use{{Device: "nvme1n1", Kind: inventory.UsedByLoop, Detail: "by loop3"}}, got); diff != "" {
		t.Errorf("uses (-want +got):\n%s", diff)
	}
}
