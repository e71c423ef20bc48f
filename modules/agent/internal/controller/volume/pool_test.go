package volume_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const elsewhere = v1alpha1.PoolGUID("4711")

func TestVolumeIsCreatedExportedAndWrittenOnce(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithPool(w)
	a := w.Boot()
	a.MustSettle()
	v := scenario.ZvolOf(w)
	w.Create(v)
	got := a.WritesDuring(a.MustSettle)
	if diff := cmp.Diff(map[string]int{"Volume/status": 1, "StorageNode/status": 1}, got); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	w.Reload(v)
	z := w.Node.Pools.Zvols()[0]
	portals := []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: "10.0.0.1", Port: 4420}}
	want := v1alpha1.VolumeStatus{
		State: v1alpha1.VolumeReadyToPublish, TargetNQN: agenttest.NQN(v), PortalHost: "10.0.0.1", PortalPort: 4420,
		DeviceGUID: identity.NamespaceUUID(string(v.UID)), Portals: portals,
		DatasetPath: "tank/distort/block/" + identity.ExternalID(string(v.UID)), DatasetGUID: z.GUID, ActualCapacity: scenario.VolumeSize,
		AccountedGeneration: v.Status.AccountedGeneration, SizeText: "64Mi",
	}
	status := v.Status
	conditions := map[string]string{}
	for _, c := range status.Conditions {
		conditions[c.Type] = string(c.Status) + "/" + c.Reason
	}
	status.Conditions = nil
	if diff := cmp.Diff(want, status); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(map[string]string{"Placed": "True/Placed", "Provisioned": "True/Carved", "Exported": "True/Exported"}, conditions); diff != "" {
		t.Errorf("conditions (-want +got):\n%s", diff)
	}
	if !w.Contained(v) {
		t.Errorf("accounted with generation %d; published is %+v", v.Status.AccountedGeneration, w.StorageNode().Status.Pools)
	}
	if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
		t.Errorf("an idle agent wrote %v", got)
	}
}

func TestVolumeOverRDMA(t *testing.T) {
	_, _, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { v.Spec.Transport = v1alpha1.ProtocolNVMeRDMA })
	want := []v1alpha1.Portal{{Transport: v1alpha1.TransportRDMA, Address: "10.0.1.1", Port: 4421}}
	if diff := cmp.Diff(want, v.Status.Portals); diff != "" {
		t.Errorf("portals (-want +got):\n%s", diff)
	}
}

func TestVolumeIsAttachedAndFenced(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	at := w.Node.Attachment(v, scenario.Consumer)
	at.Finalizers = append(at.Finalizers, scenario.Keep)
	w.Create(at)
	a.MustSettle()
	host, err := w.Node.Kernel.Connect(at.Spec.HostNQN, agenttest.NQN(v), scenario.Listener())
	if err != nil {
		t.Fatal(err)
	}
	if size, err := host.Size(identity.NSID); err != nil || size != scenario.VolumeSize {
		t.Errorf("the host sees %d bytes, %v", size, err)
	}
	if _, err := w.Node.Kernel.Connect(identity.HostNQN("other"), agenttest.NQN(v), scenario.Listener()); err == nil {
		t.Error("another host can connect")
	}
	w.Delete(v)
	_ = a.Settle()
	if w.Reload(v); !strings.Contains(scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported), at.Name) || v.Status.State != v1alpha1.VolumeDeleting {
		t.Errorf("a volume with an attachment is %s: %s", v.Status.State, scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported))
	}
	w.Delete(at)
	_ = a.Settle()
	w.Reload(at)
	if at.Status.Revocation == nil || scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady) != "False/Revoked" {
		t.Errorf("no evidence: %+v", at.Status)
	}
	if _, err := w.Node.Kernel.Connect(at.Spec.HostNQN, agenttest.NQN(v), scenario.Listener()); err == nil {
		t.Error("the fenced host can connect")
	}
}

func TestVolumeDeletionLeavesNothing(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	w.Delete(v)
	if diff := cmp.Diff(map[string]int{"Volume": 1, "StorageNode/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	if left := scenario.ZvolGone(w); len(left) > 0 {
		t.Error(left)
	}
}

func TestRetainedVolumeKeepsItsData(t *testing.T) {
	w, a, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { v.Spec.DeletionPolicy = v1alpha1.DeletionRetain })
	w.Delete(v)
	a.MustSettle()
	if w.Reload(v) || len(w.Node.Pools.Zvols()) != 1 || len(w.Node.Exports(t)) != 0 {
		t.Errorf("left are %v", scenario.ZvolsLeft(w))
	}
}

// A node that is not the pool's owner makes, exports and destroys nothing.
func TestOnlyTheOwnerTouchesAPool(t *testing.T) {
	for name, c := range map[string]struct {
		change    func(*scenario.World)
		provision string
		node      string
	}{
		"the pool was imported elsewhere": {func(w *scenario.World) { w.Node.Pools.Take("tank") }, "False/PoolUnavailable", "False/PoolIdentityMismatch"},
		"another pool has its name": {func(w *scenario.World) {
			w.Node.Pools.Take("tank")
			w.Node.Pools.Import("tank", string(elsewhere), scenario.DriveSize)
		}, "False/PoolUnavailable", "False/PoolIdentityMismatch"},
		"the pool is suspended":   {func(w *scenario.World) { w.Node.Pools.SetHealth("tank", "SUSPENDED") }, "False/PoolUnavailable", "False/PoolIdentityMismatch"},
		"the disk was pulled out": {func(w *scenario.World) { w.Node.Pools.Pull("tank", true) }, "False/PoolUnavailable", "False/CapacityAccountingFailed"},
		"read-only":               {func(w *scenario.World) { w.Node.Pools.SetReadOnly("tank", true) }, "False/PoolUnavailable", "False/CapacityAccountingFailed"},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, old := scenario.ZvolExported(t)
			c.change(w)
			fresh := w.Node.Volume("zvol-2", scenario.VolumeSize)
			w.Create(fresh)
			w.Delete(old)
			from := w.Calls()
			_ = a.Settle()
			w.Reload(fresh)
			if got := scenario.Condition(fresh.Status.Conditions, v1alpha1.ConditionProvisioned); got != c.provision {
				t.Errorf("new volume: Provisioned = %s: %s", got, scenario.Message(fresh.Status.Conditions, v1alpha1.ConditionProvisioned))
			}
			if !w.Reload(old) || scenario.Condition(old.Status.Conditions, v1alpha1.ConditionExported) != "False/Deleting" {
				t.Errorf("deletion did not wait: %+v", old.Status.Conditions)
			}
			if got := w.Changing(from); len(got) > 0 {
				t.Errorf("changed the pool: %v", got)
			}
			n := w.StorageNode()
			if got := scenario.Condition(n.Status.Conditions, v1alpha1.ConditionReady); got != c.node || n.Status.Pools[0].Ready {
				t.Errorf("StorageNode: Ready = %s (%s), pools = %+v", got, scenario.Message(n.Status.Conditions, v1alpha1.ConditionReady), n.Status.Pools)
			}
		})
	}
}

func TestUndeclaredPoolIsNotUsed(t *testing.T) {
	for name, change := range map[string]func(*scenario.World){
		"no StorageNode": func(w *scenario.World) { w.Delete(w.Node.StorageNode()) },
		"a StorageNode without the pool's": func(w *scenario.World) {
			w.Delete(w.Node.StorageNode())
			n := w.Node.StorageNode()
			n.Spec.AuthoritativePoolGUIDs = nil
			w.Create(n)
		},
	} {
		w := scenario.NewWorld(t)
		scenario.WithPool(w)
		change(w)
		v := scenario.ZvolOf(w)
		w.Create(v)
		a := w.Boot()
		_ = a.Settle()
		w.Reload(v)
		if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/PoolNotOwned" || len(w.Node.Pools.Zvols()) != 0 {
			t.Errorf("%s: Provisioned = %s, zvols %v", name, got, w.Node.Pools.Zvols())
		}
	}
}

func TestVolumeOfAMissingPoolGoesOnlyWhenItIsAbandoned(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	pool := w.Node.Pools.Take("tank")
	w.Delete(v)
	_ = a.Settle()
	if !w.Reload(v) {
		t.Fatal("the volume went without its pool")
	}
	before := v.DeepCopy()
	v.Annotations = map[string]string{v1alpha1.AbandonDataAnnotation: string(v.UID)}
	w.Must(w.API.Patch(t.Context(), v, client.MergeFrom(before)))
	a.MustSettle()
	if w.Reload(v) {
		t.Errorf("the abandoned volume is still there: %s", scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported))
	}
	w.Node.Pools.Give(pool)
	if n := len(w.Node.Pools.Zvols()); n != 1 {
		t.Errorf("%d zvols on the pool that came back; nothing of it may be destroyed", n)
	}
	a.MustSettle()
	n := w.StorageNode()
	if got := scenario.Condition(n.Status.Conditions, v1alpha1.ConditionAudited); got != "False/StrangersFound" {
		t.Errorf("Audited = %s: the zvol that nobody asks for is not named", got)
	}
}

func TestLostZvolIsNeverRecreated(t *testing.T) {
	for name, lose := range map[string]func(*scenario.World, *v1alpha1.Volume){
		"destroyed": func(w *scenario.World, v *v1alpha1.Volume) { w.RunZFS("destroy", v.Status.DatasetPath) },
		"replaced by one that claims to be it": func(w *scenario.World, v *v1alpha1.Volume) {
			w.RunZFS("destroy", v.Status.DatasetPath)
			w.RunZFS("create", "-V", "64M", "-o", "distort:volume-uid="+string(v.UID), v.Status.DatasetPath)
		},
	} {
		w, _, v := scenario.ZvolExported(t)
		w.Node.Pools.SetOpen(nil)
		lose(w, v)
		from := w.Calls()
		a := w.Boot()
		_ = a.Settle()
		w.Reload(v)
		if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/DataLoss" || v.Status.State != v1alpha1.VolumeError {
			t.Errorf("%s: Provisioned = %s, state %s", name, got, v.Status.State)
		}
		if got := w.Changing(from); len(got) > 0 {
			t.Errorf("%s: changed the pool: %v", name, got)
		}
		if got := scenario.Condition(w.StorageNode().Status.Conditions, v1alpha1.ConditionAudited); got != "False/PartsMissing" {
			t.Errorf("%s: Audited = %s", name, got)
		}
	}
}

func TestForeignDatasetIsRefused(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithPool(w)
	v := scenario.ZvolOf(w)
	w.RunZFS("create", "-p", "-V", "64M", "tank/distort/block/"+identity.ExternalID(string(v.UID)))
	w.Create(v)
	a := w.Boot()
	_ = a.Settle()
	w.Reload(v)
	if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/DatasetRefused" || len(w.Node.Exports(t)) != 0 {
		t.Errorf("Provisioned = %s, exports %v", got, w.Node.Exports(t))
	}
}

func TestVolumeGrowsUnderItsHost(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	at := w.Node.Attachment(v, scenario.Consumer)
	w.Create(at)
	a.MustSettle()
	host, err := w.Node.Kernel.Connect(at.Spec.HostNQN, agenttest.NQN(v), scenario.Listener())
	if err != nil {
		t.Fatal(err)
	}
	free := w.StorageNode().Status.Pools[0].FreeBytes
	scenario.GrowZvol(w, 2*scenario.VolumeSize)
	if diff := cmp.Diff(map[string]int{"Volume/status": 1, "StorageNode/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	w.Reload(v)
	if size, err := host.Size(identity.NSID); err != nil || size != 2*scenario.VolumeSize || v.Status.ActualCapacity != 2*scenario.VolumeSize {
		t.Errorf("the host sees %d bytes (%v), status says %d", size, err, v.Status.ActualCapacity)
	}
	if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionResized); got != "True/Resized" {
		t.Errorf("Resized = %s", got)
	}
	if now := w.StorageNode().Status.Pools[0].FreeBytes; now > free-scenario.VolumeSize {
		t.Errorf("published are %d bytes, before %d: the growth is not in the sample", now, free)
	}
	scenario.GrowZvol(w, 8<<30)
	_ = a.Settle()
	w.Reload(v)
	if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionResized); got != "False/GrowthNoSpace" || v.Status.State != v1alpha1.VolumeReadyToPublish {
		t.Errorf("Resized = %s, state %s: a volume that cannot grow serves as it is", got, v.Status.State)
	}
}

func TestCompressionChangesUnderItsHostInOneWrite(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	at := w.Node.Attachment(v, scenario.Consumer)
	w.Create(at)
	a.MustSettle()
	host, err := w.Node.Kernel.Connect(at.Spec.HostNQN, agenttest.NQN(v), scenario.Listener())
	if err != nil {
		t.Fatal(err)
	}
	scenario.CompressZvol(w, "zstd-3")
	if diff := cmp.Diff(map[string]int{"Volume/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	for _, problem := range scenario.Compressed("zstd-3")(w) {
		t.Error(problem)
	}
	if !host.Live() {
		t.Error("the host was cut off")
	}
	if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
		t.Errorf("an idle agent wrote %v", got)
	}
	// What somebody else has set is put right with the next scan.
	w.RunZFS("set", "compression=off", "tank/distort/block/"+identity.ExternalID(string(v.UID)))
	a.MustSettle()
	if got := w.Property("compression", v); got != "zstd-3" {
		t.Errorf("after somebody else has changed it, compression = %s", got)
	}
}

// A pool that does not take the value says so, and the volume serves as it is.
func TestCompressionThatThePoolRefuses(t *testing.T) {
	w, a, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { v.Spec.Compression = "lz4" })
	if v.Status.Compression != "lz4" || scenario.Condition(v.Status.Conditions, v1alpha1.ConditionModified) != "absent" {
		t.Fatalf("compression %q, Modified %s", v.Status.Compression, scenario.Condition(v.Status.Conditions, v1alpha1.ConditionModified))
	}
	scenario.CompressZvol(w, "zstd-99") // the API server would not take it
	if err := a.Settle(); !errors.Is(err, reconcile.TerminalError(nil)) {
		t.Errorf("error = %v, want a terminal one", err)
	}
	w.Reload(v)
	if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionModified); got != "False/ModifyRefused" || v.Status.Compression != "lz4" || v.Status.State != v1alpha1.VolumeReadyToPublish {
		t.Errorf("Modified = %s, compression %q, state %s", got, v.Status.Compression, v.Status.State)
	}
	if m := scenario.Message(v.Status.Conditions, v1alpha1.ConditionModified); !strings.Contains(m, "'compression' must be one of") {
		t.Errorf("message %q", m)
	}
	if got := a.WritesDuring(func() { _ = a.Settle() }); len(got) != 0 {
		t.Errorf("a refusal that lasts was written again: %v", got)
	}
	scenario.CompressZvol(w, "lz4")
	a.MustSettle()
	w.Reload(v)
	if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionModified); got != "True/Modified" {
		t.Errorf("after the withdrawal Modified = %s", got)
	}
}

// While the growth is not in a published sample, the volume does not say that it
// has grown.
func TestExpansionIsReportedAfterItsSample(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	scenario.GrowZvol(w, 2*scenario.VolumeSize)
	a.KillAtWrite(1, false)
	_ = a.Settle()
	w.Node.Revive()
	if w.Reload(v); v.Status.ActualCapacity != scenario.VolumeSize || w.Node.Pools.Zvols()[0].SizeBytes != 2*scenario.VolumeSize {
		t.Fatalf("status says %d bytes, the zvol has %d", v.Status.ActualCapacity, w.Node.Pools.Zvols()[0].SizeBytes)
	}
	b := w.Boot()
	if err := b.Settle(); err != nil {
		t.Fatal(err)
	}
	if w.Reload(v); v.Status.ActualCapacity != 2*scenario.VolumeSize {
		t.Errorf("status says %d bytes", v.Status.ActualCapacity)
	}
}

func TestUnsupportedVolumesAreRefusedAndReleased(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.Volume){
		"a type of the future": func(v *v1alpha1.Volume) { v.Spec.Type = "bucket" },
		"an import of nothing": func(v *v1alpha1.Volume) { v.Spec.Provenance = v1alpha1.ProvenanceImported },
		"copy of a partition": func(v *v1alpha1.Volume) {
			v.Spec.SourceVolume = &v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: "x", Name: "other", UID: agenttest.UID("other")}
		},
	} {
		w := scenario.NewWorld(t)
		scenario.WithPool(w)
		v := scenario.ZvolOf(w)
		change(v)
		w.Create(v)
		a := w.Boot()
		_ = a.Settle()
		w.Reload(v)
		if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/Unsupported" || v.Status.State != v1alpha1.VolumeError {
			t.Errorf("%s: Provisioned = %s, state %s", name, got, v.Status.State)
		}
		w.Delete(v)
		if err := a.Settle(); err != nil || w.Reload(v) || len(w.Node.Pools.Zvols()) != 0 {
			t.Errorf("%s: deletion: %v", name, err)
		}
	}
}

func TestVolumeSurvivesAReboot(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	w.Create(w.Node.Attachment(v, scenario.Consumer))
	a.MustSettle()
	before, _ := w.State(v)
	w.Create(w.Node.Volume("aaa", scenario.VolumeSize)) // made later, and a device before this one
	a.MustSettle()
	w.Node.Reboot()
	b := w.Boot()
	if got := b.WritesDuring(b.MustSettle); got["Volume/status"] != 0 {
		t.Errorf("wrote %v", got)
	}
	after, ok := w.State(v)
	if !ok || after.Namespaces[0].UUID != before.Namespaces[0].UUID || after.Serial != before.Serial || !slices.Equal(after.AllowedHosts, before.AllowedHosts) {
		t.Errorf("export = %+v, before %+v", after, before)
	}
	if after.Namespaces[0].DevicePath == before.Namespaces[0].DevicePath {
		t.Error("the device kept its name: the test proves nothing")
	}
}

func TestZvolOpenedBySomebodyIsNotExportedNorDestroyed(t *testing.T) {
	w, _, v := scenario.ZvolExported(t)
	path := w.Node.Pools.Zvols()[0].Path
	w.Node.Use(strings.TrimPrefix(path, "/dev/"), "/mnt")
	b := w.Boot()
	_ = b.Settle()
	w.Reload(v)
	if got := scenario.Condition(v.Status.Conditions, v1alpha1.ConditionExported); got != "False/ExportFailed" || !strings.Contains(scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported), "/mnt") {
		t.Errorf("Exported = %s: %s", got, scenario.Message(v.Status.Conditions, v1alpha1.ConditionExported))
	}
}
