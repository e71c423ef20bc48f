package blockdevices

import (
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// holdsVolume claims the disk alone, so that the volume is placed on it, and has the
// volume written, moved to another node, expanded and deleted.
func holdsVolume(t *testing.T, f *flow.Flow, storage *guestexec.Client, name string, d disk) {
	const file = flow.DataDir + "/file"
	ctx := t.Context()
	class, nodes := namespace+"-"+name, layout.Consumers()
	suite.Must(t, f.ClaimDrives(ctx, []string{d.serial}))
	suite.Must(t, f.CreateClass(ctx, flow.Class{Name: class, Parameters: map[string]string{"transport": "tcp", "csi.storage.k8s.io/fstype": "ext4"}}))
	suite.Must(t, f.CreateClaim(ctx, flow.Claim{Name: name, Class: class, Size: "64Mi"}))
	bound, err := f.WaitBound(ctx, name, time.Now())
	suite.Must(t, err)
	if got := bound.Partition.Spec.ParentDeviceSerialNumber; got != d.serial {
		t.Fatalf("the volume is on drive %s, want %s", got, d.serial)
	}
	if got := partitions(t, storage, d); len(got) != 2 {
		t.Errorf("%s has %v, want one partition in the kernel and in its table", d.path, got)
	}

	_, err = f.StartPod(ctx, flow.Pod{Name: name, Image: prepare.WorkloadImage, Claim: name, Node: nodes[0]})
	suite.Must(t, err)
	want, err := f.WriteFile(ctx, name, file, 2)
	suite.Must(t, err)
	suite.Must(t, f.DeletePod(ctx, name))
	suite.Must(t, f.WaitDetached(ctx, name))
	_, err = f.StartPod(ctx, flow.Pod{Name: name, Image: prepare.WorkloadImage, Claim: name, Node: nodes[1]})
	suite.Must(t, err)

	before, err := f.FilesystemMiB(ctx, name)
	suite.Must(t, err)
	suite.Must(t, f.GrowClaim(ctx, name, "192Mi"))
	after, err := f.FilesystemMiB(ctx, name)
	suite.Must(t, err)
	if after-before < 96 {
		t.Errorf("the filesystem grew from %d to %d MiB, want 128 MiB more less its own tables", before, after)
	}
	got, err := f.Checksum(ctx, name, file)
	suite.Must(t, err)
	if got != want {
		t.Errorf("checksum on %s is %s, was %s on %s", nodes[1], got, want, nodes[0])
	}

	suite.Must(t, f.DeletePod(ctx, name))
	suite.Must(t, f.DeleteClaim(ctx, name))
	suite.Must(t, f.DeleteClass(ctx, class))
	suite.Must(t, f.ReleaseDrives(ctx, []string{d.serial}))
	if left := partitions(t, storage, d); len(left) > 0 {
		t.Errorf("%s still has %v", d.path, left)
	}
}

// partitions lists those that the kernel has of a disk, then those in its table.
func partitions(t *testing.T, storage *guestexec.Client, d disk) []string {
	t.Helper()
	return strings.Fields(shell(t, storage, `disk=$(realpath "$1")
find "/sys/block/${disk#/dev/}/" -mindepth 2 -maxdepth 2 -name partition
table=$(sfdisk --dump "$disk")
echo "$table" | sed -n 's/ *: start=.*//p'`, d.path))
}
