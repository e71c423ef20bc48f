package volume_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

func hostOf(w *scenario.World, p *v1alpha1.NVMePartition) *spdkfake.Host {
	w.T.Helper()
	host, err := w.Node.SPDK.Connect(identity.HostNQN(scenario.Consumer), agenttest.NQN(p), scenario.Listener())
	w.Must(err)
	return host
}

func TestAnExpandedVolumeOutlivesItsSnapshotAndARestart(t *testing.T) {
	for name, deleteSnapshot := range map[string]func(*scenario.World){
		"by this agent": func(*scenario.World) {},
		// It wrote no labels, and left the deletion to SPDK.
		"by version 0.0.1": func(w *scenario.World) {
			c := rpc.New(w.Node.SPDK.Socket())
			defer c.Close()
			for _, l := range w.Node.SPDK.Lvols() {
				if spdkdrive.IsLabel(l.Name) || identity.IsSnapshotID(l.Name) {
					w.Must(c.Call(w.T.Context(), "bdev_lvol_delete", map[string]string{"name": l.UUID}, nil))
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewSPDKWorld(t)
			scenario.Overwritten(w)
			scenario.Grow(w, scenario.Larger)
			w.Boot().MustSettle()
			deleteSnapshot(w)
			w.Delete(scenario.LvolSnapshot(w))
			w.Boot().MustSettle()
			w.Node.SPDK.Restart()
			if sizes := w.Node.SPDKVolumes(); len(sizes) != 1 || sizes[0].Bytes != scenario.Larger {
				t.Fatalf("SPDK has loaded %+v", sizes)
			}

			// A volume that is safe keeps sharing clusters with its next snapshot.
			w.Create(w.Node.Snapshot("snap-2", scenario.VolumeOf(w)))
			w.Boot().MustSettle()
			w.Boot().MustSettle()
			if v := w.Lvol(scenario.VolumeOf(w)); v.Origin == "" {
				t.Errorf("it was inflated again: %+v", v)
			}
		})
	}
}

// The thin volume exists before the deletion, and takes the freed cluster when it is written.
func TestAKilledDeletionHandsNoDataToAThinVolume(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.Attached(w)
	thin := w.Node.Partition("thin", scenario.VolumeSize)
	thin.Spec.TargetOptions = &v1alpha1.TargetOptions{Thin: true}
	w.Create(thin)
	a := w.Boot()
	a.MustSettle()
	w.Must(hostOf(w, scenario.VolumeOf(w)).WriteAt(identity.NSID, 4096, "secret"))
	scenario.Detach(w)
	a.MustSettle()
	w.Node.SPDK.On("bdev_lvol_delete", spdkfake.RestartAfter)
	driver, err := a.Drivers.For(thin)
	w.Must(err)
	gone := scenario.VolumeOf(w)
	w.Reload(gone)
	_, err = w.Node.Target().Remove(t.Context(), agenttest.NQN(gone))
	w.Must(err)
	if driver.Delete(t.Context(), gone) == nil {
		t.Fatal("the deletion was not cut off")
	}

	w.Reload(thin)
	_, err = driver.Find(t.Context(), thin)
	w.Must(err)
	for _, l := range w.Node.SPDK.Lvols() {
		if strings.HasPrefix(l.Name, "nvmeof.") {
			t.Errorf("the volume was handed out beside %s", l.Name)
		}
	}
	w.Delete(gone)
	w.Boot().MustSettle()
	w.Must(w.Node.AllowHost(thin, identity.HostNQN(scenario.Consumer)))
	host := hostOf(w, thin)
	w.Must(host.WriteAt(identity.NSID, 0, "mine"))
	if got, err := host.Contents(identity.NSID); err != nil || len(got) != 1 {
		t.Errorf("the thin volume reads %v, %v", got, err)
	}
}

func TestTheSmallestVolumesFillADrive(t *testing.T) {
	const size, count = 128 * scenario.MiB, 31
	w := scenario.NewWorldOn(t, agenttest.NewSPDKNode(t, scenario.NodeName, scenario.Serial, size))
	t.Cleanup(w.Close)
	a := w.Boot()
	for i := range count {
		p := w.Node.Partition(fmt.Sprint("own-", agenttest.UID(fmt.Sprint(i))), 4*scenario.MiB)
		w.Create(p)
		_, err := a.ReconcilePartition(p)
		if w.Reload(p); err != nil || p.Status.State != v1alpha1.PartitionExported {
			t.Fatalf("volume %d: %v, %+v", i, err, p.Status.Conditions[len(p.Status.Conditions)-2:])
		}
	}
}

func TestInterruptModeWithoutAnIOMMUIsRefusedBeforeTheDriveIsRebound(t *testing.T) {
	w := scenario.NewWorldOn(t, agenttest.NewSPDKNode(t, scenario.NodeName, scenario.Serial, scenario.DriveSize, spdkfake.WithInterrupts()))
	t.Cleanup(w.Close)
	w.Node.Sysfs.Add(slot, "0x010802", pci.NVMe, "")
	w.Node.Sysfs.Observe(func() { t.Error("the drive's binding was touched") })
	p := scenario.VolumeOf(w)
	w.Create(p)
	_ = w.Boot().Settle() // it retries
	w.Reload(p)
	if says := scenario.Message(p.Status.Conditions, v1alpha1.ConditionClaimAuthorized); !strings.Contains(says, "interrupt mode needs an IOMMU") {
		t.Errorf("%+v", p.Status.Conditions)
	}
}
