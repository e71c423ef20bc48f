package attachment_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// An agent that comes back finds a revocation that nobody finished. Whatever it
// checks first, and whether the node kept its kernel, the host is not admitted
// for a moment: the export comes up without it, and then the revocation ends.
func TestRestartFinishesAPendingRevocationBeforeItServes(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		for name, c := range map[string]struct {
			reboot bool
			first  func(*scenario.Agent, *v1alpha1.NVMePartition, *v1alpha1.NVMeVolumeAttachment) error
		}{
			"agent, the volume first": {false, func(a *scenario.Agent, p *v1alpha1.NVMePartition, _ *v1alpha1.NVMeVolumeAttachment) error {
				_, err := a.ReconcilePartition(p)
				return err
			}},
			"agent, the attachment first": {false, func(a *scenario.Agent, _ *v1alpha1.NVMePartition, at *v1alpha1.NVMeVolumeAttachment) error {
				_, err := a.ReconcileAttachment(at)
				return err
			}},
			"node, the volume first": {true, func(a *scenario.Agent, p *v1alpha1.NVMePartition, _ *v1alpha1.NVMeVolumeAttachment) error {
				_, err := a.ReconcilePartition(p)
				return err
			}},
			"node, the attachment first": {true, func(a *scenario.Agent, _ *v1alpha1.NVMePartition, at *v1alpha1.NVMeVolumeAttachment) error {
				_, err := a.ReconcileAttachment(at)
				return err
			}},
		} {
			t.Run(name, func(t *testing.T) {
				w := on.Open(t)
				a, p := w.Exported()
				at := w.Node.Attachment(p, scenario.Consumer)
				w.Create(at)
				a.MustSettle()
				host, err := w.Node.Connect(at.Spec.NodeID, p)
				if err != nil {
					t.Fatal(err)
				}
				a.Kill()
				w.Delete(at) // nobody is there to hear it
				if c.reboot {
					w.Node.Reboot()
				}
				w.Admissions()
				next := w.Boot()
				if err := c.first(next, p, at); err != nil {
					t.Fatal(err)
				}
				if w.Admits(at, p) {
					t.Error("the host is admitted after the first pass")
				}
				next.MustSettle()
				for _, line := range w.Admissions() {
					t.Errorf("a host was admitted: %s", line)
				}
				if w.Reload(at) {
					t.Errorf("the attachment is still there: %s", scenario.Message(at.Status.Conditions, v1alpha1.ConditionAccessReady))
				}
				if _, err := w.Node.Connect(at.Spec.NodeID, p); err == nil {
					t.Error("the host connects after it was fenced")
				}
				if err := host.Write(1, "late"); err == nil && !c.reboot { // its connection died with the old kernel
					t.Error("the host writes after it was fenced")
				}
				s, _ := w.State(p)
				if len(s.AllowedHosts) != 0 || len(s.Namespaces) != 1 || !s.Namespaces[0].Enabled || len(s.Ports) != 1 {
					t.Errorf("export = %+v, want it up for nobody", s)
				}
			})
		}
	})
}

// The evidence outlives the attachment in an event on the volume.
func TestEvidenceIsKeptAsAnEventOnTheVolume(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a.MustSettle()
		a.Events() // what was before
		w.Delete(at)
		a.MustSettle()
		got := a.Events()
		if len(got) != 1 {
			t.Fatalf("events = %q, want one", got)
		}
		for _, part := range append(w.Proof(), "Normal Revoked Node "+scenario.Consumer+" was fenced", at.Spec.AttachmentID, scenario.NodeName) {
			if !strings.Contains(got[0], part) {
				t.Errorf("event %q does not say %q", got[0], part)
			}
		}
		if len(got[0]) > 1024+len("Normal Revoked ") {
			t.Errorf("the event's note has more than 1024 bytes: %d", len(got[0]))
		}
	})
}

// Attachments of one name are told apart: what was proven of an earlier one is no
// proof for its successor.
func TestEvidenceOfAnEarlierAttachmentProvesNothing(t *testing.T) {
	w, a, p := scenario.Exported(t)
	at := w.Node.Attachment(p, scenario.Consumer)
	w.Create(at)
	a.MustSettle()
	scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) {
		at.Status.ObservedAttachmentID = string(agenttest.UID("an earlier one"))
		at.Status.Revocation = &v1alpha1.RevocationEvidence{Observed: "all is well", Source: "configfs", Agent: scenario.NodeName}
		at.Status.Conditions[0].Status, at.Status.Conditions[0].Reason = "False", v1alpha1.ReasonRevoked
	})
	w.Delete(at)
	w.Node.Kernel.Trace()
	next := w.Boot()
	next.MustSettle()
	if trace := strings.Join(w.Node.Kernel.Trace(), "\n"); !strings.Contains(trace, "/enable 0") {
		t.Errorf("the host was released without a fence:\n%s", trace)
	}
	if w.Reload(at) {
		t.Error("the attachment is still there")
	}
}

// A volume that was deleted and made again under its name does not inherit the
// attachment of its namesake.
func TestRecreatedVolumeAdmitsNobodyOfItsEarlierLife(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a.MustSettle()
		w.Delete(at)
		w.Delete(p)
		a.MustSettle()
		if w.Reload(p) {
			t.Fatal("the volume is still there")
		}
		again := w.Node.Partition("pvc-1", scenario.VolumeSize)
		again.UID = agenttest.UID("pvc-1 again")
		w.Create(again)
		late := w.Node.Attachment(p, scenario.Consumer) // of the earlier life
		w.Create(late)
		_ = a.Settle()
		w.Reload(late)
		if got := scenario.Condition(late.Status.Conditions, v1alpha1.ConditionAccessReady); got != "False/"+v1alpha1.ReasonVolumeMismatch {
			t.Errorf("AccessReady = %s", got)
		}
		s, ok := w.State(again)
		if !ok || len(s.AllowedHosts) != 0 {
			t.Errorf("export of the new volume: %v, hosts %v", ok, s.AllowedHosts)
		}
		if diff := cmp.Diff(identity.VolumeNQN(identity.ExternalID(string(again.UID))), s.NQN); diff != "" {
			t.Error(diff)
		}
	})
}
