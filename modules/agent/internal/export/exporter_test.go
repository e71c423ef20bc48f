package export_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A host that an attachment admits is no repair, also when the volume's reconciler
// is faster than the attachment's; one that was lost is.
func TestAnAdmissionIsNoRepair(t *testing.T) {
	node := agenttest.NewNode("storage-0", "S1", 1<<30)
	p := node.Partition("pvc-1", volumeSize)
	api := objectstest.NewAPI(t, p)
	process := node.Boot(t, nil)
	backend := export.NewKernel(process.Target)
	exporter := export.NewExporter(api, export.NewBackends(backend), export.NewHostPortals(node, 4420, 4421), node)
	device, err := gpt.NewDriver(api, node, process.Manager).Create(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	ensure := func(what string, changes, readmitted, repaired bool) {
		t.Helper()
		o, err := exporter.Ensure(t.Context(), p, device.Path)
		if err != nil {
			t.Fatal(err)
		}
		if len(o.Changes) > 0 != changes || o.Readmitted != readmitted || o.Repaired() != repaired {
			t.Errorf("%s: %+v, repaired %t", what, o, o.Repaired())
		}
	}
	ensure("new", true, false, false)
	ensure("the same", false, false, false)
	attachment := node.Attachment(p, "consumer-0")
	if err := api.Create(t.Context(), attachment); err != nil {
		t.Fatal(err)
	}
	ensure("admitted", true, true, false)
	if _, err := backend.Revoke(t.Context(), p.UID, export.Host{NQN: identity.HostNQN("consumer-0")}); err != nil {
		t.Fatal(err)
	}
	ensure("a host that was lost", true, false, true)
	if err := api.Delete(t.Context(), attachment); err != nil {
		t.Fatal(err)
	}
	ensure("fenced", true, true, false)
}

func TestOnlySPDKTakesItsOwnPort(t *testing.T) {
	for target, want := range map[v1alpha1.TargetBackend]int32{v1alpha1.BackendKernel: 4420, v1alpha1.BackendSPDK: 4430} {
		node := agenttest.NewNode("storage-0", "S1", 1<<30)
		p := node.Partition("pvc-1", volumeSize)
		api, process := objectstest.NewAPI(t, p), node.Boot(t, nil)
		device, err := gpt.NewDriver(api, node, process.Manager).Create(t.Context(), p, nil)
		if err != nil {
			t.Fatal(err)
		}
		p.Spec.TargetBackend = target
		exporter := export.NewExporter(api, export.Backends{target: export.NewKernel(process.Target)}, export.NewHostPortals(node, 4420, 4421), node)
		exporter.SPDKPorts = map[v1alpha1.Transport]int32{v1alpha1.TransportTCP: 4430}
		if o, err := exporter.Ensure(t.Context(), p, device.Path); err != nil || len(o.Portals) != 1 || o.Portals[0].Port != want {
			t.Errorf("%s: portals %v, %v; want port %d", target, o.Portals, err, want)
		}
	}
}
