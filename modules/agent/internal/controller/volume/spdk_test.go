package volume_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/drives"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

const slot = "0000:00:04.0"

// TestSPDKVolumeLives from its object to the drive that is the kernel's again.
func TestSPDKVolumeLives(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.Attached(w)
	w.Boot().MustSettle()
	p := scenario.VolumeOf(w)
	w.Reload(p)
	lvols := w.Node.SPDKVolumes()
	if len(lvols) != 1 || p.Status.State != v1alpha1.PartitionExported || p.Status.AllocatedCapacity != scenario.VolumeSize {
		t.Fatalf("logical volumes %+v, status %+v", lvols, p.Status)
	}
	got := *p.Status.Backend
	want := v1alpha1.BackendIdentity{LvstoreName: "lvs_" + scenario.Serial, LvstoreUUID: got.LvstoreUUID, LvolName: identity.ExternalID(string(p.UID)), LvolUUID: lvols[0].UUID}
	if diff := cmp.Diff(want, got); diff != "" || got.LvstoreUUID == "" {
		t.Errorf("identity (-want +got):\n%s", diff)
	}
	if driver := w.Node.Sysfs.Driver(slot); driver != pci.VFIO {
		t.Errorf("the drive has driver %q", driver)
	}
	for _, when := range []string{"the creation", "a restart of SPDK"} {
		if on := w.Node.SPDK.WriteCachesOn(); len(on) > 0 || len(w.Node.SPDKVolumes()) != 1 {
			t.Errorf("after %s the write cache of %v is on, and SPDK has %+v", when, on, w.Node.SPDKVolumes())
		}
		w.Node.SPDK.Restart()
		w.Boot().MustSettle()
	}
	d := w.Node.Device()
	if w.Reload(d); d.Status.ActiveBackend != v1alpha1.ActiveBackendSPDK {
		t.Errorf("activeBackend %q", d.Status.ActiveBackend)
	}
	host, err := w.Node.SPDK.Connect(identity.HostNQN(scenario.Consumer), agenttest.NQN(p), scenario.Listener())
	if err != nil {
		t.Fatal(err)
	}
	// A host that nobody admits any more keeps the volume.
	scenario.Detach(w)
	w.Delete(p)
	a := w.Boot()
	if err := host.Submit(identity.NSID, "in flight"); err != nil {
		t.Fatal(err)
	}
	w.Node.SPDK.Complete()
	a.MustSettle()
	if err := host.Write(identity.NSID, "late"); err == nil {
		t.Error("the host writes after its attachment went")
	}
	if left := scenario.Gone(w); len(left) > 0 {
		t.Error(left)
	}
	if w.Reload(d); d.Status.ActiveBackend != v1alpha1.ActiveBackendNone || w.Node.Sysfs.Driver(slot) != pci.NVMe {
		t.Errorf("activeBackend %q, driver %q", d.Status.ActiveBackend, w.Node.Sysfs.Driver(slot))
	}
}

func TestSPDKVolumeIsKeptWhileAHostIsConnected(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.CreateVolume(w)
	w.Boot().MustSettle()
	p := scenario.VolumeOf(w)
	scenario.Intruder(w)
	host, err := w.Node.SPDK.Connect("nqn.2014-08.org.example:intruder", agenttest.NQN(p), scenario.Listener())
	if err != nil {
		t.Fatal(err)
	}
	w.Delete(p)
	_ = w.Boot().Settle()
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported); got != "False/HostsConnected" || len(w.Node.SPDKVolumes()) != 1 {
		t.Errorf("Exported %s, logical volumes %v", got, w.Node.SPDKVolumes())
	}
	host.Disconnect()
	w.Boot().MustSettle()
	if left := scenario.Gone(w); len(left) > 0 {
		t.Error(left)
	}
}

// A recorded volume that is lost is never recreated.
func TestSPDKVolumeThatIsLostIsDataLoss(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.CreateVolume(w)
	w.Boot().MustSettle()
	w.Node.SPDK.LoseLvol(w.Node.SPDKVolumes()[0].UUID)
	w.Node.SPDK.Restart()
	_ = w.Boot().Settle()
	p := scenario.VolumeOf(w)
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/DataLoss" || len(w.Node.SPDKVolumes()) != 0 {
		t.Errorf("Provisioned %s %q, logical volumes %v", got, scenario.Message(p.Status.Conditions, v1alpha1.ConditionProvisioned), w.Node.SPDKVolumes())
	}
}

// TestDrivesThatSPDKDoesNotGet stay the kernel's, and as they are.
func TestDrivesThatSPDKDoesNotGet(t *testing.T) {
	for name, tc := range map[string]struct {
		arrange func(w *scenario.World)
		says    string
	}{
		"one with a filesystem": {func(w *scenario.World) {
			w.Node.Drive.SetSignatures(gpttest.Signature{Type: "xfs", UUID: "92bc4618-56de-4bd2-8eed-28e6cacca5ce", Usage: "filesystem"})
		}, "xfs"},
		"one that is mounted":         {func(w *scenario.World) { w.Node.Use("nvme3n1", "at /mnt") }, "/mnt"},
		"one with another namespace":  {func(w *scenario.World) { w.Node.AddNamespace("nvme3n2") }, "nvme3n2"},
		"a named block device":        {func(w *scenario.World) { w.Node.NameDrive("/dev/loop0") }, "SPDK needs a PCIe NVMe drive"},
		"one that shares a group":     {func(w *scenario.World) { w.Node.Sysfs.Add("0000:00:1f.0", "0x020000", "e1000e", "7") }, "0000:00:1f.0"},
		"with another store on it":    {otherStore, `"foreign"`},
		"with a blobstore that fails": {func(w *scenario.World) { w.Node.Drive.SetHead("SPDKBLOB") }, "SPDK loads no store"},
		"without a driver for it":     {func(w *scenario.World) { w.Node.Sysfs.Unload(pci.VFIO) }, "vfio-pci"},
		"that vfio does not take":     {func(w *scenario.World) { w.Node.Sysfs.Refuse(pci.VFIO, true) }, "vfio-pci"},
	} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewSPDKWorld(t)
			tc.arrange(w)
			stored := w.Node.SPDK.Stored(slot)
			scenario.CreateVolume(w)
			_ = w.Boot().Settle()
			p := scenario.VolumeOf(w)
			w.Reload(p)
			if text := scenario.Message(p.Status.Conditions, v1alpha1.ConditionProvisioned); !strings.Contains(text, tc.says) {
				t.Errorf("Provisioned says %q, want %q in it", text, tc.says)
			}
			if driver := w.Node.Sysfs.Driver(slot); driver != pci.NVMe || w.Node.SPDK.Stored(slot) != stored || len(w.Node.SPDK.Lvols()) != 0 {
				t.Errorf("driver %q, store %t, was %t, logical volumes %v", driver, w.Node.SPDK.Stored(slot), stored, w.Node.SPDK.Lvols())
			}
			w.Delete(p)
			_ = w.Boot().Settle()
			if w.Reload(p) && name != "without a driver for it" && name != "with a blobstore that fails" {
				t.Errorf("it is not deleted: %s", scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported))
			}
			if w.Node.SPDK.Stored(slot) != stored {
				t.Error("the deletion changed the drive")
			}
		})
	}
}

// A manager that predates named block devices may place an SPDK volume on one. The
// volume must not lock the kernel backend out of the device.
func TestSPDKVolumeOnANamedBlockDeviceIsRefused(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	w.Node.NameDrive("/dev/loop0")
	d := w.Node.Device()
	w.Reload(d)
	d.Spec.PCIAddress, d.Spec.BlockDevicePath = "", "/dev/loop0"
	w.Must(w.API.Update(t.Context(), d))
	scenario.CreateVolume(w)
	_ = w.Boot().Settle()
	p := scenario.VolumeOf(w)
	w.Reload(p)
	text := scenario.Message(p.Status.Conditions, v1alpha1.ConditionProvisioned)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/BackendUnsupported" || !strings.Contains(text, "/dev/loop0") {
		t.Errorf("Provisioned %s %q", got, text)
	}
	if w.Reload(d); d.Status.ActiveBackend == v1alpha1.ActiveBackendSPDK {
		t.Error("SPDK holds the device")
	}
	w.Delete(p)
	w.Boot().MustSettle()
	if w.Reload(p) {
		t.Errorf("it is not deleted: %s", scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported))
	}
}

// otherStore has somebody else use the drive with SPDK.
func otherStore(w *scenario.World) {
	w.T.Helper()
	w.Must(pci.New(w.Node.Sysfs).Bind(slot, pci.VFIO))
	client := rpc.New(w.Node.SPDK.Socket())
	defer client.Close()
	drive, err := drives.New(client).Attach(w.T.Context(), "other", slot)
	w.Must(err)
	_, err = lvol.New(client).EnsureStore(w.T.Context(), lvol.StoreSpec{Device: "x", Bdev: drive.Bdev})
	w.Must(err)
	w.Must(client.Call(w.T.Context(), "bdev_lvol_delete_lvstore", map[string]any{"lvs_name": "lvs_x"}, nil))
	w.Must(client.Call(w.T.Context(), "bdev_lvol_create_lvstore", map[string]any{"lvs_name": "foreign", "bdev_name": drive.Bdev}, nil))
	w.Must(drives.New(client).Detach(w.T.Context(), "other"))
	w.Must(pci.New(w.Node.Sysfs).Bind(slot, pci.NVMe))
}

// TestSPDKThatWasStartedAnew serves nobody before all volumes are there again.
func TestSPDKThatWasStartedAgain(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	second := w.Node.Partition("pvc-2", scenario.VolumeSize)
	scenario.Attached(w)
	w.Create(second)
	w.Create(w.Node.Attachment(second, scenario.Consumer))
	a := w.Boot()
	a.MustSettle()
	w.Node.SPDK.Restart()
	found, err := a.Verifier().Verify(t.Context(), w.AllVolumes())
	if err != nil || len(found.Broken) != 2 {
		t.Fatalf("%+v, %v; want both volumes", found, err)
	}
	w.Node.SPDK.Trace()
	writes := a.WritesDuring(func() {
		if _, err := a.ReconcilePartition(scenario.VolumeOf(w)); err != nil {
			t.Error(err)
		}
	})
	if len(writes) > 0 {
		t.Errorf("a repair wrote %v", writes)
	}
	var order []string
	for _, call := range w.Node.SPDK.Trace() {
		method, _, _ := strings.Cut(call, " ")
		if method == "nvmf_create_subsystem" || method == "nvmf_subsystem_add_listener" {
			order = append(order, method)
		}
	}
	want := []string{"nvmf_create_subsystem", "nvmf_create_subsystem", "nvmf_subsystem_add_listener", "nvmf_subsystem_add_listener"}
	if diff := cmp.Diff(want, order); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
	for _, p := range []*v1alpha1.NVMePartition{scenario.VolumeOf(w), second} {
		if _, err := w.Node.Connect(scenario.Consumer, p); err != nil {
			t.Error(err)
		}
	}
}

// A target that is down is no reason not to check the kernel's exports.
func TestSPDKThatIsDownIsSaid(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	scenario.CreateVolume(w)
	a := w.Boot()
	a.MustSettle()
	w.Node.SPDK.Close()
	found, err := a.Verifier().Verify(t.Context(), w.AllVolumes())
	if err != nil || len(found.Broken) != 1 || !strings.Contains(found.Unseen, "spdk") {
		t.Errorf("%+v, %v", found, err)
	}
}

// TestSPDKDrivesStayInTheInventory: the kernel does not show a drive that SPDK has.
func TestSPDKDrivesStayInTheInventory(t *testing.T) {
	w := scenario.NewSPDKWorld(t)
	a := w.Boot()
	look := func(want ...string) {
		t.Helper()
		_, err := a.Reporter.Reconcile(t.Context(), scenario.RequestOf(&v1alpha1.RDMAStorageNode{ObjectMeta: w.Node.StorageNode().ObjectMeta}))
		if err != nil {
			t.Fatal(err)
		}
		d := w.Node.Device()
		w.Reload(d)
		got := []string{scenario.Condition(d.Status.Conditions, v1alpha1.ConditionHardwareAvailable), scenario.Condition(d.Status.Conditions, v1alpha1.ConditionMediaUsable),
			scenario.Condition(d.Status.Conditions, v1alpha1.ConditionAudited)}
		if !slices.Equal(got, want) {
			t.Errorf("conditions %v, want %v: %+v", got, want, d.Status.Conditions)
		}
	}
	look("True/Discovered", "True/Blank", "True/Clean")
	scenario.CreateVolume(w)
	a.MustSettle()
	look("True/Discovered", "True/OwnLabel", "True/Clean")
	d := w.Node.Device()
	w.Reload(d)
	if free := d.Status.LargestFreeExtent; free <= 0 || free > scenario.DriveSize-scenario.VolumeSize {
		t.Errorf("largest free extent %d", free)
	}
	w.Node.SPDK.Restart()
	look("Unknown/ScanDegraded", "True/OwnLabel", "True/Clean")
	a.MustSettle()
	look("True/Discovered", "True/OwnLabel", "True/Clean")
}

func TestNamesOfSerialNumbers(t *testing.T) {
	for _, s := range []string{"S3R1AL", "a b/c", strings.Repeat("9", 20)} {
		if name := spdkdrive.StoreName(s); len(name) > 63 || strings.ContainsAny(name, " /") {
			t.Errorf("store of %q is named %q", s, name)
		}
	}
	if spdkdrive.StoreName("a b") == spdkdrive.StoreName("a_b") {
		t.Error("two drives have one name")
	}
}
