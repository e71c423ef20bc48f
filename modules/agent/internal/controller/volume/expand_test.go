package volume_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A growth is done when the hosts can see it, and they stay connected.
func TestGrowthReachesConnectedHostsAndWritesOnce(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "absent" {
			t.Errorf("Resized = %s before anybody asked", got)
		}
		w.Create(w.Node.Attachment(p, scenario.Consumer))
		a.MustSettle()
		host, err := w.Node.Connect(scenario.Consumer, p)
		if err != nil {
			t.Fatal(err)
		}
		scenario.Grow(w, 3*scenario.VolumeSize)
		if diff := cmp.Diff(map[string]int{"NVMePartition/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
			t.Errorf("writes (-want +got):\n%s", diff)
		}
		for _, problem := range scenario.Grown(3 * scenario.VolumeSize)(w) {
			t.Error(problem)
		}
		if size, err := host.Size(identity.NSID); err != nil || size != 3*scenario.VolumeSize {
			t.Errorf("the host sees %d bytes (%v)", size, err)
		}
		if err := host.Write(identity.NSID, "still here"); err != nil {
			t.Errorf("the host was cut off: %v", err)
		}
		w.Reload(p)
		if c := p.Status.Conditions; scenario.Condition(c, v1alpha1.ConditionExported) != "True/Exported" || p.Status.State != v1alpha1.PartitionExported {
			t.Errorf("state %s, Exported = %s", p.Status.State, scenario.Condition(c, v1alpha1.ConditionExported))
		}
		if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
			t.Errorf("an idle agent wrote %v", got)
		}
		again := w.Boot()
		if got := again.WritesDuring(again.MustSettle); len(got) != 0 {
			t.Errorf("the next agent wrote %v", got)
		}
	})
}

// A growth that cannot be leaves everything as it was, says why with numbers, and
// is withdrawn by setting the size back.
func TestGrowthWithoutSpaceIsRefusedAndWithdrawn(t *testing.T) {
	for name, c := range map[string]struct {
		// arrange is between the volume and the growth.
		arrange  func(*scenario.World)
		size     int64
		mentions []string
		// repair makes space, nil when nothing can.
		repair func(*scenario.World)
	}{
		"a sibling right behind": {
			arrange: func(w *scenario.World) { w.Create(w.Node.Partition("pvc-2", scenario.VolumeSize)) },
			size:    2 * scenario.VolumeSize, mentions: []string{"to 134217728 bytes", "0 bytes are free behind it"},
			repair: func(w *scenario.World) { w.Delete(w.Node.Partition("pvc-2", scenario.VolumeSize)) },
		},
		"more than the drive": {arrange: scenario.Nothing, size: 2 * scenario.DriveSize, mentions: []string{"to 2147483648 bytes", "free behind it"}},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, p := scenario.Exported(t)
			c.arrange(w)
			a.MustSettle()
			before := w.Node.Dump()
			entries := w.Node.Drive.Entries()
			scenario.Grow(w, c.size)
			if err := a.Settle(); !errors.Is(err, reconcile.TerminalError(nil)) {
				t.Errorf("error = %v, want a terminal one", err)
			}
			w.Reload(p)
			if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "False/GrowthNoSpace" {
				t.Errorf("Resized = %s", got)
			}
			for _, text := range c.mentions {
				if m := scenario.Message(p.Status.Conditions, v1alpha1.ConditionResized); !strings.Contains(m, text) {
					t.Errorf("message %q does not say %q", m, text)
				}
			}
			if p.Status.State != v1alpha1.PartitionExported || p.Status.AllocatedCapacity != scenario.VolumeSize {
				t.Errorf("state %s with %d bytes: a growth that fails must cost nothing", p.Status.State, p.Status.AllocatedCapacity)
			}
			if !cmp.Equal(before, w.Node.Dump()) || !cmp.Equal(entries, w.Node.Drive.Entries()) {
				t.Error("the node was touched")
			}
			if got := a.WritesDuring(func() { _ = a.Settle() }); len(got) != 0 {
				t.Errorf("a refusal that lasts was written again: %v", got)
			}
			if c.repair != nil {
				c.repair(w)
				a.MustSettle()
				w.Reload(p)
				if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "True/Resized" || p.Status.AllocatedCapacity != c.size {
					t.Errorf("after space was freed: Resized = %s, %d bytes", got, p.Status.AllocatedCapacity)
				}
				return
			}
			scenario.Grow(w, scenario.VolumeSize)
			a.MustSettle()
			w.Reload(p)
			if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "False/GrowthNoSpace" || !cmp.Equal(entries, w.Node.Drive.Entries()) {
				t.Errorf("after the withdrawal Resized = %s", got)
			}
		})
	}
}

func TestGrowthYieldsToPartitionsThatArePlaced(t *testing.T) {
	w, a, p := scenario.Exported(t)
	w.Create(w.Node.Partition("pvc-2", scenario.DriveSize-3*scenario.VolumeSize)) // placed, and the agent has not come to it
	scenario.Grow(w, 4*scenario.VolumeSize)
	if _, err := a.ReconcilePartition(p); !errors.Is(err, reconcile.TerminalError(nil)) {
		t.Errorf("error = %v, want a terminal one", err)
	}
	w.Reload(p)
	if m := scenario.Message(p.Status.Conditions, v1alpha1.ConditionResized); !strings.Contains(m, "placed on the drive come first") {
		t.Errorf("message = %q", m)
	}
	scenario.Grow(w, scenario.VolumeSize)
	a.MustSettle()
}

// What the kernel, a tool or the target refuses is tried again, and nothing is
// verified until the target serves what was created.
func TestGrowthIsTriedAgainUntilTheTargetServesIt(t *testing.T) {
	w, a, p := scenario.Exported(t)
	scenario.Grow(w, 2*scenario.VolumeSize)
	w.Node.Kernel.FailAt(1, errors.New("input/output error"))
	if _, err := a.ReconcilePartition(p); err == nil || errors.Is(err, reconcile.TerminalError(nil)) {
		t.Errorf("error = %v, want one that is tried again", err)
	}
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "False/ResizeFailed" || p.Status.AllocatedCapacity != 2*scenario.VolumeSize {
		t.Errorf("Resized = %s, allocated %d: the volume has grown, and the target does not serve it", got, p.Status.AllocatedCapacity)
	}
	next := w.Boot() // an agent that knows nothing
	next.MustSettle()
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "True/Resized" {
		t.Errorf("Resized = %s in the end", got)
	}
}

func TestGrowthOfADamagedDriveNeedsAPerson(t *testing.T) {
	w, a, p := scenario.Exported(t)
	scenario.Grow(w, 2*scenario.VolumeSize)
	w.Node.Drive.SetSignatures(gpttest.Signature{Type: "ext4", Offset: 0x438})
	if _, err := a.ReconcilePartition(p); !errors.Is(err, reconcile.TerminalError(nil)) {
		t.Errorf("error = %v, want a terminal one", err)
	}
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "False/ResizeFailed" {
		t.Errorf("Resized = %s", got)
	}
	if p.Status.State != v1alpha1.PartitionExported {
		t.Errorf("state = %s, want the volume still served", p.Status.State)
	}
}
