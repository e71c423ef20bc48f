package hardware

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The volume group of such a drive is named after the serial number that the drive had before the recovery.
func TestARecoveredDriveIsPulledAndLeavesNoMapping(t *testing.T) {
	w, ctx := world.Open(t, "e2e-adopted"), t.Context()
	drive := w.DriveOf(world.Storage)
	address := w.Kubectl("get", "nvmedevices", "--field-selector=spec.serialNumber="+drive, "-o", "jsonpath={.items[0].spec.pciAddress}")
	former := identity.SlotSerial(world.Storage, address, 1)
	adopted := identity.DiskSerial(identity.PhysicalVolumeUUID(former))

	w.Configure("agent.sharedSerials={" + drive + "}")
	awaitState(w, former, "Available", "")
	v := on(w, former, "recovered", suite.Thin)
	countMappings := "dmsetup ls | grep -c '^" + v.Partition.Status.Backend.LvstoreName + "-' || true"

	t.Log("the cluster is lost, and is installed again without that shared serial number")
	w.Configure("agent.sharedSerials={OTHER}")
	w.LoseCluster(false)
	w.Must(w.EnsureNamespace(ctx))
	w.Claim(adopted)
	w.UntilDistort(w.Namespace+"/", 1, "recover")
	w.Distort("recover", "--apply")
	v = w.Bound(w.Request(flow.Claim{Name: v.Claim, Size: "32Mi"}, suite.Thin.Class("tcp", "ext4")))
	w.Kubectl("patch", "pv", v.Volume, "-p", `{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)
	w.Until("the volume is mapped", world.Storage, "test -e "+v.Device()+" && echo yes; true", "yes")

	t.Log("the drive is pulled, and its volume is given up")
	device, err := w.DeviceName(ctx, adopted)
	w.Must(err)
	w.Must(w.Lab.Unplug(world.Storage, drive))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonNotFound)
	w.Must(err)
	w.Kubectl("annotate", "nvmepartition", "-n", v.Partition.Namespace, v.Partition.Name, v1alpha1.AbandonDataAnnotation+"="+string(v.Partition.UID))
	w.Remove(v)
	w.Until("the logical volumes are unmapped", world.Storage, countMappings, "0")

	w.Must(w.ReleaseDrives(ctx, []string{adopted}))
	w.Must(w.Lab.Plug(world.Storage, drive))
	w.Until("the drive is blank again", world.Storage, "blkdiscard --force --zeroout "+world.DrivePath(drive)+" 2>/dev/null && echo yes; true", "yes")
	w.Finish()
}
