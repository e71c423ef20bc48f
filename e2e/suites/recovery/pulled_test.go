package recovery

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestADriveIsPulledAndComesBack(t *testing.T) {
	world.ForEachBackend(t, namespace, world.Scenario{Name: "with its claim and its data", Fits: world.OnDrive, Run: pulled})
}

func pulled(w *world.World, b suite.Backend) {
	ctx, v := w.T.Context(), w.Create(b, "pulled", "tcp", "ext4", "64Mi")
	w.Start(world.NodeA, v)
	sum := w.Write(v)
	w.Stop(v)
	serial := v.Partition.Spec.ParentDeviceSerialNumber
	device, err := w.DeviceName(ctx, serial)
	w.Must(err)

	w.Must(w.Lab.Unplug(storage, serial))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonNotFound)
	w.Must(err)
	if claimed, err := w.Device(ctx, device); err != nil || claimed.Status.ClaimRef == nil {
		w.T.Errorf("a drive that is gone lost its claim: %v", err)
	}
	if b.Is(suite.Thin) {
		w.T.Log("a write that needs a new block makes the pool fail")
		w.On(storage, "! dd if=/dev/zero of="+v.Device()+" bs=64k seek=1000 count=1 oflag=direct conv=fsync 2>/dev/null")
	}

	w.Must(w.Lab.Plug(storage, serial))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonDiscovered)
	w.Must(err)
	w.Start(world.NodeB, v)
	w.MustHave(v, sum)
	_, err = w.WriteFile(ctx, v.Name, world.File+"-new", 4)
	w.Must(err)
	w.Remove(v)
}
