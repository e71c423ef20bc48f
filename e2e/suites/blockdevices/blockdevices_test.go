// Package blockdevices tests devices that an administrator names for the inventory: a
// virtio disk and loop devices hold volumes as NVMe drives do, and are refused as they are.
package blockdevices

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	namespace    = "e2e-blockdevices"
	storageNode  = "storage"
	virtioSerial = "DISTORTVIRTIO1"
	virtioPath   = "/dev/disk/by-id/virtio-" + virtioSerial
	absentPath   = "/dev/disk/by-id/virtio-ONANOTHERNODE"
	mountpoint   = "/run/blockdevices"
)

// disk is a named block device of the storage guest.
type disk struct{ path, serial string }

func (d disk) object() string { return identity.DeviceName(storageNode, d.serial) }

// TestNamedBlockDevices runs its parts in order, between two upgrades of the chart.
func TestNamedBlockDevices(t *testing.T) {
	l := suite.Open(t)
	f := suite.Flow(t, l, namespace)
	storage := suite.Guest(t, l, storageNode)

	virtio := disk{virtioPath, virtioSerial}
	// Sectors of 4096 bytes and no partition scan: the virtio disk has the opposite.
	loop := attach(t, storage, "blank", "256M", "--sector-size=4096")
	foreign, mounted := attach(t, storage, "foreign", "16M"), attach(t, storage, "mounted", "16M")
	shell(t, storage, `mkfs.ext4 -q "$1"; mkfs.ext4 -q "$2"; mkdir -p "$3"; mount "$2" "$3"`, foreign.path, mounted.path, mountpoint)
	t.Cleanup(func() { shell(t, storage, `umount "$1"; rmdir "$1"`, mountpoint) })

	t.Run("none is in the inventory by default", func(t *testing.T) { noneListed(t, f) })

	paths := []string{virtio.path, loop.path, foreign.path, mounted.path, absentPath, "/dev/null"}
	suite.Upgrade(t, l, install.Chart{Values: []string{"agent.blockDevices={" + strings.Join(paths, ",") + "}"}})

	t.Run("a mounted device and a character device are refused", func(t *testing.T) {
		message := waitNodeCondition(t, f, v1alpha1.ReasonBlockDeviceRefused)
		for _, part := range []string{mounted.path, mountpoint, `"/dev/null": is not a block device`} {
			if !strings.Contains(message, part) {
				t.Errorf("message %q does not name %q", message, part)
			}
		}
		if strings.Contains(message, absentPath) {
			t.Errorf("a path that the node lacks is refused: %s", message)
		}
		if name, err := f.DeviceName(t.Context(), mounted.serial); err == nil {
			t.Errorf("the mounted device is NVMeDevice %s", name)
		}
	})
	t.Run("a device with foreign content is refused", func(t *testing.T) {
		suite.Must(t, f.ClaimDrive(t.Context(), "foreign", foreign.serial))
		message, err := f.WaitDriveClaim(t.Context(), "foreign", v1alpha1.ReasonDriveNotBlank)
		suite.Must(t, err)
		if !strings.Contains(message, "ext4") {
			t.Errorf("message %q does not name ext4", message)
		}
		suite.Must(t, f.DeleteDriveClaim(t.Context(), "foreign"))
		if kind := shell(t, storage, `blkid -p -o value -s TYPE "$1"`, foreign.path); kind != "ext4" {
			t.Errorf("%s has %q now, had ext4", foreign.path, kind)
		}
	})
	t.Run("a volume on the virtio disk", func(t *testing.T) { holdsVolume(t, f, storage, "virtio", virtio) })
	t.Run("a volume on a loop device", func(t *testing.T) { holdsVolume(t, f, storage, "loop", loop) })

	suite.Upgrade(t, l, install.Chart{})
	t.Run("nothing is left", func(t *testing.T) {
		waitNodeCondition(t, f, "")
		for _, d := range []disk{virtio, loop, foreign} {
			_, err := f.WaitDevice(t.Context(), d.object(), v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonNotFound)
			suite.Must(t, err)
			// The manager keeps the object of a missing drive for a while; other suites count them.
			device := &v1alpha1.NVMeDevice{}
			device.Name = d.object()
			suite.Must(t, client.IgnoreNotFound(f.Client().Delete(t.Context(), device)))
		}
		shell(t, storage, `wipefs --quiet --all --force "$1"`, virtio.path)
		noneListed(t, f)
		_, err := f.NothingLeft(t.Context())
		suite.Must(t, err)
	})
}

// attach sets up a loop device on a new file until the test ends.
func attach(t *testing.T, storage *guestexec.Client, name, size string, options ...string) disk {
	t.Helper()
	file := "/var/tmp/blockdevices-" + name + ".img"
	shell(t, storage, `rm -f "$1"; truncate -s "$2" "$1"`, file, size)
	path := shell(t, storage, `losetup --find --show "$@"`, append(options, file)...)
	t.Cleanup(func() { shell(t, storage, `losetup --detach "$1"; rm "$2"`, path, file) })
	return disk{path, identity.LoopSerial(storageNode, shell(t, storage, `realpath "$1"`, file))}
}

// shell runs a script in a guest, in cleanups too, where the test's context has ended.
func shell(t *testing.T, guest *guestexec.Client, script string, args ...string) string {
	t.Helper()
	out, err := guest.Output(context.WithoutCancel(t.Context()), append([]string{"sh", "-e", "-c", script, "sh"}, args...)...)
	suite.Must(t, err)
	return strings.TrimSpace(out)
}

func noneListed(t *testing.T, f *flow.Flow) {
	t.Helper()
	devices := &v1alpha1.NVMeDeviceList{}
	suite.Must(t, f.Client().List(t.Context(), devices))
	for _, d := range devices.Items {
		if d.Spec.BlockDevicePath != "" {
			t.Errorf("%s is NVMeDevice %s", d.Spec.BlockDevicePath, d.Name)
		}
	}
}

// waitNodeCondition waits until condition BlockDevicesAccepted has the reason, or is
// absent for "", and returns its message.
func waitNodeCondition(t *testing.T, f *flow.Flow, reason string) (message string) {
	t.Helper()
	what := fmt.Sprintf("%s has reason %q", v1alpha1.ConditionBlockDevicesAccepted, reason)
	suite.Must(t, f.Eventually(t.Context(), what, func(ctx context.Context) (string, error) {
		node := &v1alpha1.RDMAStorageNode{}
		if err := f.Client().Get(ctx, client.ObjectKey{Name: storageNode}, node); err != nil {
			return "", err
		}
		var got string
		if c := meta.FindStatusCondition(node.Status.Conditions, v1alpha1.ConditionBlockDevicesAccepted); c != nil {
			got, message = c.Reason, c.Message
		}
		if got != reason {
			return "conditions: " + flow.Conditions(node.Status.Conditions), nil
		}
		return "", nil
	}))
	return message
}
