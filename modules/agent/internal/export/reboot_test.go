package export_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAfterARebootTheSameExportIsRebuiltWithoutAWrite(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		p := w.Node.Partition("pvc-1", scenario.VolumeSize)
		w.Create(p)
		w.Create(w.Node.Attachment(p, scenario.Consumer))
		w.Boot().MustSettle()
		want, _ := w.State(p)
		w.Node.Reboot()
		if _, ok := w.State(p); ok {
			t.Fatal("the reboot kept the export")
		}
		a := w.Boot()
		if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
			t.Errorf("writes = %v, want none: nothing changed", got)
		}
		if got, _ := w.State(p); !cmp.Equal(want, got) {
			t.Errorf("export (-before +after):\n%s", cmp.Diff(want, got))
		}
	})
}

// Hosts reconnect while the agent starts. One that reaches its address before its
// volume is there gives the volume up for ever.
func TestAfterARebootNoHostIsTurnedAway(t *testing.T) {
	w := scenario.NewWorld(t)
	for _, name := range []string{"pvc-1", "pvc-2", "pvc-3"} {
		p := w.Node.Partition(name, scenario.VolumeSize)
		w.Create(p)
		w.Create(w.Node.Attachment(p, scenario.Consumer))
	}
	w.Boot().MustSettle()
	w.Node.Reboot()
	w.Node.Kernel.Trace()
	a := w.Boot()
	listening := 0
	for _, line := range w.Node.Kernel.Trace() {
		if strings.HasPrefix(line, "symlink ports/") {
			listening++
		} else if listening > 0 {
			t.Errorf("when %d of 3 volumes could be reached: %s", listening, line)
		}
	}
	if listening != 3 {
		t.Errorf("%d volumes can be reached, want 3", listening)
	}
	if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
		t.Errorf("writes = %v, want none: nothing changed", got)
	}
	if trace := w.Node.Kernel.Trace(); len(trace) != 0 {
		t.Errorf("after all was restored: %v", trace)
	}
}

// An export that its reconciler had withdrawn its word for is not made before that
// one has scanned claim, drive and volume again.
func TestAfterARebootOnlyWhatWasVerifiedIsRestored(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		p := w.Node.Partition("pvc-1", scenario.VolumeSize)
		w.Create(p)
		w.Boot().MustSettle()
		scenario.SetStatus(w, p, func(p *v1alpha1.NVMePartition) {
			meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionExported).Status = metav1.ConditionFalse
		})
		w.Node.Reboot()
		a := w.Boot()
		if exports := w.Node.Exports(t); len(exports) != 0 {
			t.Errorf("restored %v", exports)
		}
		a.MustSettle()
		if exports := w.Node.Exports(t); len(exports) != 1 {
			t.Errorf("exports %v, want the one that the reconciler makes", exports)
		}
	})
}

// The two reconcilers share one export: whatever runs first after a restart, the
// outcome is the same.
func TestRestartRebuildsInAnyOrder(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		for _, attachmentFirst := range []bool{false, true} {
			t.Run(fmt.Sprintf("attachment first %v", attachmentFirst), func(t *testing.T) {
				w := on.Open(t)
				scenario.CreateVolume(w)
				scenario.Attach(w)
				w.Boot().MustSettle()
				p := scenario.VolumeOf(w)
				want, _ := w.State(p)
				w.Node.Reboot()
				a := w.Boot()
				if attachmentFirst {
					if _, err := a.ReconcileAttachment(w.Node.Attachment(p, scenario.Consumer)); err != nil {
						t.Fatal(err)
					}
				}
				a.MustSettle()
				if got, _ := w.State(p); !cmp.Equal(want, got) {
					t.Errorf("export (-before +after):\n%s", cmp.Diff(want, got))
				}
			})
		}
	})
}

// An address that comes or goes is followed at once by status and listeners, and
// nobody who is connected is disturbed: not on an address that stays, and not on
// one that is only down for a moment.
func TestEndpointChangeLeavesLiveSessionsAlone(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a.MustSettle()
		host, err := w.Node.Connect(at.Spec.NodeID, p)
		if err != nil {
			t.Fatal(err)
		}
		tcp := func(a string) inventory.Portal {
			return inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr(a), NUMANode: -1}
		}
		for _, step := range []struct {
			name            string
			node            []inventory.Portal
			status, listens []string
		}{
			{"a second address", []inventory.Portal{tcp("10.0.0.1"), tcp("10.0.0.7")}, []string{"10.0.0.1", "10.0.0.7"}, []string{"10.0.0.1", "10.0.0.7"}},
			{"the first is down", []inventory.Portal{tcp("10.0.0.7")}, []string{"10.0.0.7"}, []string{"10.0.0.1", "10.0.0.7"}},
			{"and up again", []inventory.Portal{tcp("10.0.0.1"), tcp("10.0.0.7")}, []string{"10.0.0.1", "10.0.0.7"}, []string{"10.0.0.1", "10.0.0.7"}},
			{"it is replaced", []inventory.Portal{tcp("10.0.0.8"), tcp("10.0.0.7")}, []string{"10.0.0.7", "10.0.0.8"}, []string{"10.0.0.1", "10.0.0.7", "10.0.0.8"}},
		} {
			w.Node.SetPortals(step.node...)
			a.MustSettle()
			w.Reload(p)
			if got := addresses(p.Status.Portals); !cmp.Equal(step.status, got) {
				t.Errorf("%s: status has %v, want %v", step.name, got, step.status)
			}
			if got := listening(w, p); !cmp.Equal(step.listens, got) {
				t.Errorf("%s: the target listens on %v, want %v", step.name, got, step.listens)
			}
			if err := host.Write(identity.NSID, step.name); err != nil {
				t.Fatalf("%s: the session was ended: %v", step.name, err)
			}
		}
		w.Delete(at)
		a.MustSettle()
		a.MustSettle()
		if got, want := listening(w, p), []string{"10.0.0.7", "10.0.0.8"}; !cmp.Equal(want, got) {
			t.Errorf("without hosts the target listens on %v, want %v", got, want)
		}
	})
}

func addresses(portals []v1alpha1.Portal) []string {
	var out []string
	for _, p := range portals {
		out = append(out, p.Address)
	}
	return out
}

func listening(w *scenario.World, p *v1alpha1.NVMePartition) []string {
	s, _ := w.State(p)
	var out []string
	for _, port := range s.Ports {
		out = append(out, port.Address)
	}
	slices.Sort(out)
	return out
}

// After a reboot an address that the node has lost is not tried again.
func TestARebootForgetsFormerAddresses(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		w.Create(w.Node.Attachment(p, scenario.Consumer))
		a.MustSettle()
		w.Node.Reboot()
		w.Node.SetPortals(inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.7"), NUMANode: -1})
		w.Boot().MustSettle()
		if got, want := listening(w, p), []string{"10.0.0.7"}; !cmp.Equal(want, got) {
			t.Errorf("the target listens on %v, want %v", got, want)
		}
	})
}
