package lvm

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDrivesArePulledAndComeBack(t *testing.T) {
	w, ctx := world.Open(t, "e2e-lvm"), t.Context()
	w.Claim(linearDrive)
	volumes := []*world.Volume{w.Bound(w.Request(flow.Claim{Name: "linear", Size: "64Mi"}, linear))}
	w.Claim(thinDrive)
	volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: "thin", Size: "64Mi"}, thin)))
	w.Start(nodeA, volumes...)
	sums := map[*world.Volume]string{}
	for _, v := range volumes {
		var err error
		sums[v], err = w.WriteFile(ctx, v.Name, file, 4)
		w.Must(err)
		w.Must(w.DeletePod(ctx, v.Name))
	}
	waitFor := func(reason string) {
		for _, serial := range []string{linearDrive, thinDrive} {
			device, err := w.DeviceName(ctx, serial)
			w.Must(err)
			_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHardwareAvailable, reason)
			w.Must(err)
		}
	}
	for _, v := range volumes {
		w.Must(w.WaitDetached(ctx, v.Claim))
		w.Must(w.Lab.Unplug(storage, v.Partition.Spec.ParentDeviceSerialNumber))
	}
	waitFor(v1alpha1.ReasonNotFound)
	t.Log("a write that needs a new block makes the pool fail")
	w.On(storage, "! dd if=/dev/zero of="+volumes[1].Device()+" bs=64k seek=1000 count=1 oflag=direct conv=fsync 2>/dev/null")
	for _, v := range volumes {
		w.Must(w.Lab.Plug(storage, v.Partition.Spec.ParentDeviceSerialNumber))
	}
	waitFor(v1alpha1.ReasonDiscovered)
	w.Start(nodeB, volumes...)
	for _, v := range volumes {
		if got, err := w.Checksum(ctx, v.Name, file); err != nil || got != sums[v] {
			t.Errorf("%s has checksum %s, %v; written was %s", v.Name, got, err, sums[v])
		}
		_, err := w.WriteFile(ctx, v.Name, file+"-new", 4)
		w.Must(err)
	}
	w.Finish(volumes...)
}
