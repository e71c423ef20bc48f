package crashtest_test

import (
	"fmt"
	"strings"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func fine(*scenario.World) []string { return nil }

// anyHost opens the volume to everybody.
func anyHost(w *scenario.World) {
	w.Must(w.Node.AllowAnyHost(scenario.VolumeOf(w), identity.HostNQN(scenario.Consumer)))
}

// driveFlows are what an agent does with volumes on drives, whatever the backend.
func driveFlows() []flow {
	return []flow{
		{
			name: "provision", arrange: scenario.Nothing,
			action: func(w *scenario.World) {
				p := scenario.VolumeOf(w)
				p.Finalizers = nil // of a client that leaves them to the agent
				w.Create(p)
				w.Create(w.Node.Partition("pvc-2", scenario.VolumeSize))
				w.Node.Drive.Write(4*scenario.MiB, scenario.MiB) // old data, where a volume will be
			},
			check: fine,
		},
		{
			name: "provision-refused", arrange: scenario.Nothing,
			action:    func(w *scenario.World) { w.Node.Occupy(true); scenario.CreateVolume(w) },
			run:       func(a *scenario.Agent) error { return settleUnless(a, "address") },
			meanwhile: func(w *scenario.World) { w.Node.Occupy(false) },
			check:     fine,
		},
		{
			name: "provision-deleted", arrange: scenario.Nothing, action: scenario.CreateVolume,
			meanwhile: func(w *scenario.World) { w.Delete(scenario.VolumeOf(w)) },
			check:     scenario.Gone,
		},
		{name: "objects-restored", arrange: scenario.Attached, action: scenario.RestoreObjects, check: fine},
		{name: "recovered", arrange: scenario.CreateVolume, action: scenario.Recover, check: fine},
		{
			name: "move-called-off", arrange: scenario.CreateVolume, check: fine,
			action:    func(w *scenario.World) { scenario.SetMoving(w, scenario.VolumeOf(w), true) },
			meanwhile: func(w *scenario.World) { scenario.SetMoving(w, scenario.VolumeOf(w), false) },
		},
		{name: "attach", arrange: scenario.CreateVolume, action: scenario.Attach, check: fine},
		{name: "attach-with-keys", arrange: scenario.CreateVolume, action: attachWithKeys, check: hasKeys},
		{
			name: "key-replaced", check: hasKeys,
			arrange: func(w *scenario.World) { scenario.CreateVolume(w); attachWithKeys(w) },
			action:  func(w *scenario.World) { w.Node.Key.Key = scenario.NewKey(w) },
		},
		{
			name: "attach-without-finalizer", arrange: scenario.CreateVolume, check: fine,
			action: func(w *scenario.World) {
				a := w.Node.Attachment(scenario.VolumeOf(w), scenario.Consumer)
				a.Finalizers = nil
				w.Create(a)
			},
		},
		{
			name: "detach", arrange: scenario.Attached, action: scenario.Detach,
			check: func(w *scenario.World) []string {
				p := scenario.VolumeOf(w)
				w.Reload(p)
				if diff := cmp.Diff(agenttest.Formatted(p), p.Status.Filesystem); diff != "" {
					return []string{"format record (-want +got):\n" + diff}
				}
				return nil
			},
		},
		{
			name: "takeover", arrange: scenario.Attached, action: scenario.Detach,
			meanwhile: func(w *scenario.World) {
				if w.Reload(w.Node.Attachment(scenario.VolumeOf(w), scenario.Consumer)) {
					return // the attachment of the next node has the same name, and waits
				}
				w.Create(w.Node.Attachment(scenario.VolumeOf(w), "consumer-1"))
			},
			check: fine,
		},
		{
			name: "grow",
			arrange: func(w *scenario.World) {
				scenario.Attached(w)
				w.Node.Drive.Write(4*scenario.MiB+scenario.VolumeSize, scenario.MiB) // old data behind the volume
			},
			action: func(w *scenario.World) { scenario.Grow(w, scenario.Larger) },
			check:  scenario.Grown(scenario.Larger),
		},
		{name: "rebind", arrange: scenario.CreateVolume, action: rebind, check: rebound},
		{
			name: "grow-unrecorded", arrange: scenario.Nothing, action: scenario.CreateVolume,
			meanwhile: func(w *scenario.World) { scenario.Grow(w, scenario.Larger) },
			check:     fine,
		},
		{
			name: "delete",
			arrange: func(w *scenario.World) {
				scenario.CreateVolume(w)
				w.Create(w.Node.Partition("pvc-2", scenario.VolumeSize))
			},
			action: func(w *scenario.World) {
				scenario.Intruder(w)
				if w.Node.SPDK == nil {
					w.Must(w.Node.Kernel.Mkdir("ports/77")) // of a call that was killed
				}
				w.Delete(scenario.VolumeOf(w))
				w.Delete(w.Node.Partition("pvc-2", scenario.VolumeSize))
			},
			check: scenario.Gone,
		},
		{name: "restart", arrange: scenario.Attached, action: func(w *scenario.World) { w.Node.Reboot() }, check: fine},
		{name: "repair-intruder", arrange: scenario.Attached, action: scenario.Intruder, check: fine},
		{name: "repair-any-host", arrange: scenario.Attached, action: anyHost, check: fine},
		{
			name: "repair-namespace", arrange: scenario.Attached,
			action: func(w *scenario.World) { w.Must(w.Node.SpoilNamespace(scenario.VolumeOf(w))) },
			check:  fine,
		},
		{
			name: "endpoint", arrange: scenario.Attached,
			action: func(w *scenario.World) {
				w.Node.SetPortals(inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.7"), NUMANode: -1})
			},
			check: func(w *scenario.World) []string {
				p := scenario.VolumeOf(w)
				w.Reload(p)
				want := []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: "10.0.0.7", Port: 4420}}
				if diff := cmp.Diff(want, p.Status.Portals); diff != "" {
					return []string{"portals (-want +got):\n" + diff}
				}
				return nil
			},
		},
	}
}

// inventoryFlow is what becomes of the hardware.
func inventoryFlow() flow {
	return flow{
		name: "inventory", arrange: func(w *scenario.World) { w.Delete(w.Node.Device()) }, action: scenario.Nothing,
		run: reports,
		check: func(w *scenario.World) []string {
			n := &v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: scenario.NodeName}}
			if !w.Reload(n) || len(n.Spec.Portals) != 1 || scenario.Condition(n.Status.Conditions, v1alpha1.ConditionReady) != "True/AgentReady" {
				return []string{fmt.Sprintf("RDMAStorageNode = %+v", n)}
			}
			return nil
		},
	}
}

// reports is the life of a node's inventory: a drive and two addresses are new, the
// drive moves to another slot and an address goes, the drive is pulled out.
func reports(a *scenario.Agent) error {
	w := a.World
	look := func() error {
		if err := a.Heartbeat.Renew(w.T.Context()); err != nil {
			return err
		}
		_, err := a.Reporter.Reconcile(w.T.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Name: scenario.NodeName}})
		return err
	}
	for _, change := range []func(){
		func() {},
		func() {
			w.Node.Move("0000:00:09.0")
			w.Node.SetPortals(inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.1"), NUMANode: -1})
		},
		func() { w.Node.Pull(true) },
		func() {},
	} {
		change()
		if err := look(); err != nil {
			return err
		}
	}
	return nil
}

func rebind(w *scenario.World) {
	p := scenario.VolumeOf(w)
	w.Reload(p)
	metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.BindingAnnotation, medium.Binding{Claim: "shop/" + strings.Repeat("other", 9)}.String())
	w.Must(w.API.Update(w.T.Context(), p))
}

func rebound(w *scenario.World) []string {
	p := scenario.VolumeOf(w)
	w.Reload(p)
	want := medium.Relabel("", p)
	delete(p.Annotations, v1alpha1.BindingAnnotation) // so that Relabel only reads
	driver, err := w.NewAgent().Drivers.For(p)
	w.Must(err)
	if got, err := driver.(storage.Labeler).Relabel(w.T.Context(), p); err != nil || got != want {
		return []string{fmt.Sprintf("the label is %q, %v; want %q", got, err, want)}
	}
	return nil
}
