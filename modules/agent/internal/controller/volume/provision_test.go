package volume_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestProvisionCreatesExportsAndWritesOnce(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		p := w.Node.Partition("pvc-1", scenario.VolumeSize)
		w.Create(p)
		a := w.Boot()
		got := a.WritesDuring(a.MustSettle)
		if diff := cmp.Diff(map[string]int{"NVMePartition/status": 1, "NVMeDevice/status": 1}, got); diff != "" {
			t.Errorf("writes (-want +got):\n%s", diff)
		}
		w.Reload(p)
		uid := string(p.UID)
		want := v1alpha1.NVMePartitionStatus{
			State: v1alpha1.PartitionExported, ExternalID: identity.ExternalID(uid),
			VolumeHandle: "partition:distort-system:pvc-1:" + uid, AllocatedCapacity: scenario.VolumeSize,
			Backend: w.BackendIdentity(p), Zeroed: true,
			NQN: agenttest.NQN(p), NamespaceUUID: identity.NamespaceUUID(uid), NamespaceNGUID: identity.NamespaceNGUID(uid), SizeText: "64Mi",
			Portals: []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: "10.0.0.1", Port: 4420}},
		}
		if w.Node.Backend() == v1alpha1.BackendKernel {
			want.LogicalBlockSize = 512
		}
		status := p.Status
		conditions := map[string]string{}
		for _, c := range status.Conditions {
			conditions[c.Type] = string(c.Status) + "/" + c.Reason
		}
		status.Conditions = nil
		if diff := cmp.Diff(want, status); diff != "" {
			t.Errorf("status (-want +got):\n%s", diff)
		}
		if diff := cmp.Diff(map[string]string{
			"Placed": "True/Placed", "ClaimAuthorized": "True/ClaimMatches", "Provisioned": "True/Carved", "Exported": "True/Exported",
		}, conditions); diff != "" {
			t.Errorf("conditions (-want +got):\n%s", diff)
		}
		s, _ := w.State(p)
		if len(s.Namespaces) != 1 || s.Namespaces[0].UUID.String() != status.NamespaceUUID || !s.Namespaces[0].Enabled || s.Namespaces[0].NSID != identity.NSID {
			t.Errorf("namespaces = %+v", s.Namespaces)
		}
		if s.Serial != identity.SubsystemSerial(uid) || s.AllowAnyHost || len(s.AllowedHosts) != 0 {
			t.Errorf("subsystem = %+v, want serial of the volume and nobody admitted", s)
		}
		if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
			t.Errorf("an idle agent wrote %v", got)
		}
	})
}

// The export goes by its recorded name before what it holds (the
// model refuses to delete a partition that is exported), and nothing of either stays.
func TestDeletionLeavesNothing(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		before := w.Node.Dump()
		p := w.Node.Partition("pvc-1", scenario.VolumeSize)
		w.Create(p)
		a := w.Boot()
		a.MustSettle()
		w.Delete(p)
		got := a.WritesDuring(a.MustSettle)
		if diff := cmp.Diff(map[string]int{"NVMePartition": 1, "NVMeDevice/status": 1}, got); diff != "" {
			t.Errorf("writes (-want +got):\n%s", diff)
		}
		wantNothingLeft(t, w, p, before)
	})
}

func wantNothingLeft(t *testing.T, w *scenario.World, p *v1alpha1.NVMePartition, before []string) {
	t.Helper()
	if w.Reload(p) {
		t.Errorf("the object is still there: %s", scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported))
	}
	if diff := cmp.Diff(before, w.Node.Dump()); diff != "" {
		t.Errorf("node (-before +after):\n%s", diff)
	}
	d := w.Node.Device()
	if w.Reload(d); d.Status.ActiveBackend != v1alpha1.ActiveBackendNone && d.Status.ActiveBackend != "" {
		t.Errorf("activeBackend = %s although no partition is left", d.Status.ActiveBackend)
	}
}

func TestDeletionOfOnePartitionKeepsItsSibling(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		p, sibling := w.Node.Partition("pvc-1", scenario.VolumeSize), w.Node.Partition("pvc-2", scenario.VolumeSize)
		w.Create(p)
		w.Create(sibling)
		a := w.Boot()
		a.MustSettle()
		want, _ := w.State(sibling)
		w.Delete(p)
		a.MustSettle()
		if got, _ := w.State(sibling); !cmp.Equal(want, got) {
			t.Errorf("sibling's export (-want +got):\n%s", cmp.Diff(want, got))
		}
		w.Reload(sibling)
		if diff := cmp.Diff([]string{scenario.DeviceID(sibling)}, w.Node.VolumeIDs()); diff != "" {
			t.Errorf("volumes (-want +got):\n%s", diff)
		}
		d := w.Node.Device()
		if w.Reload(d); string(d.Status.ActiveBackend) != on.Name {
			t.Errorf("activeBackend = %q, want %s while a partition is there", d.Status.ActiveBackend, on.Name)
		}
	})
}

// What stops a partition before anything is touched, or is put right later.
func TestProvisionRefusals(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		other := v1alpha1.ObjectReference{Namespace: "x", Name: "other", UID: agenttest.UID("other")}
		for name, c := range map[string]struct {
			arrange   func(*scenario.World, *v1alpha1.NVMePartition)
			condition string
			want      string
			mentions  string
			state     v1alpha1.PartitionState
			terminal  bool
			// repair makes it work; nil when nothing can.
			repair func(*scenario.World)
			// only is the backend that can be so; empty means each.
			only string
			// begun: SPDK has the drive already when it finds that out.
			begun bool
		}{
			"a drive of another claim": {
				arrange: func(w *scenario.World, _ *v1alpha1.NVMePartition) {
					scenario.SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) { d.Status.ClaimRef = &other })
				},
				condition: v1alpha1.ConditionClaimAuthorized, want: "False/ClaimMismatch", mentions: "x/other", state: v1alpha1.PartitionFailed, terminal: true,
			},
			"a claim of the same name in another life": {
				arrange: func(w *scenario.World, _ *v1alpha1.NVMePartition) {
					scenario.SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) { d.Status.ClaimRef.UID = other.UID })
				},
				condition: v1alpha1.ConditionClaimAuthorized, want: "False/ClaimMismatch", mentions: string(other.UID), state: v1alpha1.PartitionFailed, terminal: true,
			},
			"a drive that is not claimed": {
				arrange: func(w *scenario.World, _ *v1alpha1.NVMePartition) {
					scenario.SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) { d.Status.ClaimRef = nil })
				},
				condition: v1alpha1.ConditionClaimAuthorized, want: "False/ClaimMismatch", mentions: "not claimed", state: v1alpha1.PartitionPending,
				repair: func(w *scenario.World) {
					claim := agenttest.Claim()
					scenario.SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) { d.Status.ClaimRef = &claim })
				},
			},
			"a drive without an object": {
				arrange:   func(w *scenario.World, _ *v1alpha1.NVMePartition) { w.Delete(w.Node.Device()) },
				condition: v1alpha1.ConditionClaimAuthorized, want: "False/DeviceMissing", mentions: scenario.Serial, state: v1alpha1.PartitionPending,
				repair: func(w *scenario.World) { w.Create(w.Node.Device()) },
			},
			"a drive that was pulled": {
				arrange:   func(w *scenario.World, _ *v1alpha1.NVMePartition) { w.Node.Pull(true) },
				condition: v1alpha1.ConditionClaimAuthorized, want: "False/DeviceMissing", mentions: scenario.Serial, state: v1alpha1.PartitionPending,
				repair: func(w *scenario.World) { w.Node.Pull(false) },
			},
			"a drive with somebody's filesystem": {
				arrange: func(w *scenario.World, _ *v1alpha1.NVMePartition) {
					w.Node.Drive.SetSignatures(gpttest.Signature{Type: "ext4", Offset: 0x438})
				},
				condition: v1alpha1.ConditionProvisioned, want: "False/DriveRefused", mentions: "ext4", state: v1alpha1.PartitionFailed, terminal: true,
			},
			"a drive of the other backend": {
				arrange: func(w *scenario.World, _ *v1alpha1.NVMePartition) {
					other := v1alpha1.ActiveBackendSPDK
					if w.Node.SPDK != nil {
						other = v1alpha1.ActiveBackendKernel
					}
					scenario.SetStatus(w, w.Node.Device(), func(d *v1alpha1.NVMeDevice) { d.Status.ActiveBackend = other })
				},
				condition: v1alpha1.ConditionProvisioned, want: "False/DriveRefused", mentions: "is used by backend", state: v1alpha1.PartitionFailed, terminal: true,
			},
			"a backend that the agent does not have": {
				only:      "kernel",
				arrange:   func(_ *scenario.World, p *v1alpha1.NVMePartition) { p.Spec.TargetBackend = v1alpha1.BackendSPDK },
				condition: v1alpha1.ConditionProvisioned, want: "False/BackendUnsupported", mentions: `"spdk"`, state: v1alpha1.PartitionFailed, terminal: true,
			},
			"a backend that nobody knows": {
				arrange:   func(_ *scenario.World, p *v1alpha1.NVMePartition) { p.Spec.TargetBackend = "vhost" },
				condition: v1alpha1.ConditionProvisioned, want: "False/BackendUnsupported", mentions: `"vhost"`, state: v1alpha1.PartitionFailed, terminal: true,
			},
			"more than the drive has": {
				arrange:   func(_ *scenario.World, p *v1alpha1.NVMePartition) { p.Spec.Size = 2 * scenario.DriveSize },
				condition: v1alpha1.ConditionProvisioned, want: "False/NoSpace", mentions: "no space on the drive", begun: true, state: v1alpha1.PartitionFailed, terminal: true,
			},
			"no address for the transport": {
				arrange:   func(w *scenario.World, _ *v1alpha1.NVMePartition) { w.Node.SetPortals() },
				condition: v1alpha1.ConditionExported, want: "False/NoPortal", mentions: "tcp", state: v1alpha1.PartitionCreating,
				repair: func(w *scenario.World) {
					w.Node.SetPortals(inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.9"), NUMANode: -1})
				},
			},
			"an address that another program listens on": {
				arrange:   func(w *scenario.World, _ *v1alpha1.NVMePartition) { w.Node.Occupy(true) },
				condition: v1alpha1.ConditionExported, want: "False/ExportFailed", mentions: "10.0.0.1", state: v1alpha1.PartitionCreating,
			},
			"a volume that the node has mounted": {
				only: "kernel",
				arrange: func(w *scenario.World, _ *v1alpha1.NVMePartition) {
					w.Node.Use(w.Node.Drive.Inventory().Name+"p1", "at /mnt")
				},
				condition: v1alpha1.ConditionExported, want: "False/ExportFailed", mentions: "/mnt", state: v1alpha1.PartitionCreating,
				repair: func(w *scenario.World) { w.Node.Use(w.Node.Drive.Inventory().Name+"p1", "") },
			},
		} {
			t.Run(name, func(t *testing.T) {
				if c.only != "" && c.only != on.Name {
					return
				}
				w := on.Open(t)
				before := w.Node.Dump()
				p := w.Node.Partition("pvc-1", scenario.VolumeSize)
				c.arrange(w, p)
				w.Create(p)
				a := w.Boot()
				err := a.Settle()
				if got := errors.Is(err, reconcile.TerminalError(nil)); got != c.terminal {
					t.Errorf("terminal = %v (%v), want %v", got, err, c.terminal)
				}
				w.Reload(p)
				if got := scenario.Condition(p.Status.Conditions, c.condition); got != c.want {
					t.Errorf("%s = %s, want %s", c.condition, got, c.want)
				}
				if m := scenario.Message(p.Status.Conditions, c.condition); !strings.Contains(m, c.mentions) {
					t.Errorf("message %q does not mention %q", m, c.mentions)
				}
				if p.Status.State != c.state {
					t.Errorf("state = %s, want %s", p.Status.State, c.state)
				}
				if c.condition != v1alpha1.ConditionExported && (!c.begun || w.Node.SPDK == nil) {
					if diff := cmp.Diff(before, w.Node.Dump()); diff != "" {
						t.Errorf("the node was touched (-before +after):\n%s", diff)
					}
				}
				if got := a.WritesDuring(func() { _ = a.Settle() }); len(got) != 0 {
					t.Errorf("a refusal that lasts was written again: %v", got)
				}
				if c.repair != nil {
					c.repair(w)
					a.MustSettle()
					if w.Reload(p); p.Status.State != v1alpha1.PartitionExported {
						t.Errorf("state after the repair = %s", p.Status.State)
					}
				}
				w.Reload(p)
				w.Delete(p)
				if err := a.Settle(); err != nil {
					t.Errorf("deletion: %v", err)
				}
				if w.Reload(p) {
					t.Errorf("deletion is stuck: %s", scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported))
				}
				if diff := cmp.Diff(before, w.Node.Dump()); diff != "" {
					t.Errorf("the node after the deletion (-before +after):\n%s", diff)
				}
			})
		}
	})
}

// A volume that was there is never recreated.
func TestALostVolumeIsDataLossAndStaysSo(t *testing.T) {
	w := scenario.NewWorld(t)
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	w.Create(p)
	w.Boot().MustSettle()
	w.Node.Drive.SetGPT(identity.DiskGUID(scenario.Serial), 2048, nil)
	w.Node.Reboot()
	a := w.Boot()
	if err := a.Settle(); !errors.Is(err, reconcile.TerminalError(nil)) {
		t.Errorf("error = %v, want a terminal one", err)
	}
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionProvisioned); got != "False/DataLoss" {
		t.Errorf("Provisioned = %s, want False/DataLoss", got)
	}
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported); got != "False/ExportFailed" {
		t.Errorf("Exported = %s, want it withdrawn", got)
	}
	if p.Status.State != v1alpha1.PartitionFailed || len(w.Node.VolumeIDs()) != 0 || len(w.Node.Exports(t)) != 0 {
		t.Errorf("state %s, volumes %v, exports %v: want nothing recreated", p.Status.State, w.Node.VolumeIDs(), w.Node.Exports(t))
	}
}

// Only somebody who says so by the partition's UID gives up what is on a
// drive that is gone.
func TestDeletionWithoutTheDriveNeedsSomebodyToAbandonTheData(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		created := w.Node.VolumeIDs()
		w.Node.Pull(true)
		w.Delete(p)
		for _, value := range []string{"", "yes", string(agenttest.UID("other"))} {
			annotate(w, p, value)
			a.MustSettle()
			if !w.Reload(p) {
				t.Fatalf("with %q the object went", value)
			}
		}
		annotate(w, p, string(p.UID))
		a.MustSettle()
		if w.Reload(p) {
			t.Errorf("deletion is stuck: %s", scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported))
		}
		if got := w.Node.VolumeIDs(); !cmp.Equal(created, got) {
			t.Errorf("volumes = %v, want %v: nothing on the medium is touched", got, created)
		}
	})
}

func annotate(w *scenario.World, p *v1alpha1.NVMePartition, value string) {
	w.T.Helper()
	w.Reload(p)
	before := p.DeepCopy()
	p.Annotations = map[string]string{v1alpha1.AbandonDataAnnotation: value}
	w.Must(w.API.Patch(w.T.Context(), p, client.MergeFrom(before)))
}

func TestADriveThatIsThereIsNotAbandoned(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		annotate(w, p, string(p.UID))
		w.Delete(p)
		a.MustSettle()
		if w.Reload(p) || len(w.Node.VolumeIDs()) != 0 {
			t.Errorf("volumes = %v, want the volume deleted as ever", w.Node.VolumeIDs())
		}
	})
}
