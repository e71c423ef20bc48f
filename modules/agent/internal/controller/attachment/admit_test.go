package attachment_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

func shared(p *v1alpha1.NVMePartition) {
	p.Spec.AccessMode, p.Spec.AccessType, p.Spec.Filesystem = v1alpha1.ReadWriteMany, v1alpha1.AccessBlock, ""
}

// The list is in force, for every host that is not on it.
func TestAttachAdmitsExactlyItsHostAndWritesOnce(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		got := a.WritesDuring(a.MustSettle)
		if diff := cmp.Diff(map[string]int{"NVMeVolumeAttachment/status": 1}, got); diff != "" {
			t.Errorf("writes (-want +got):\n%s", diff)
		}
		w.Reload(at)
		if c := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); c != "True/Granted" || at.Status.ObservedAttachmentID != at.Spec.AttachmentID {
			t.Errorf("AccessReady = %s for attachment %q", c, at.Status.ObservedAttachmentID)
		}
		if _, err := w.Node.Connect(scenario.Consumer, p); err != nil {
			t.Errorf("the host cannot connect: %v", err)
		}
		if _, err := w.Node.Connect("other", p); err == nil {
			t.Error("another host can connect")
		}
		if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
			t.Errorf("an idle agent wrote %v", got)
		}
	})
}

func TestDetachFencesAndLeavesEvidence(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		at.Finalizers = append(at.Finalizers, scenario.Keep)
		w.Create(at)
		a.MustSettle()
		host, err := w.Node.Connect(at.Spec.NodeID, p)
		if err != nil {
			t.Fatal(err)
		}
		if err := host.Write(1, "before"); err != nil {
			t.Fatal(err)
		}
		w.Delete(at)
		got := a.WritesDuring(a.MustSettle)
		if diff := cmp.Diff(map[string]int{"NVMeVolumeAttachment/status": 1, "NVMeVolumeAttachment": 1}, got); diff != "" {
			t.Errorf("writes (-want +got):\n%s", diff)
		}
		if err := host.Write(1, "after"); err == nil {
			t.Error("the host writes after it was fenced")
		}
		w.Reload(at)
		r := at.Status.Revocation
		if r == nil || r.Agent != scenario.NodeName || r.Source != w.Proof()[0] || r.ObservedAt.IsZero() || !strings.Contains(r.Observed, at.Spec.HostNQN) {
			t.Errorf("evidence = %+v", r)
		}
		if c := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); c != "False/Revoked" {
			t.Errorf("AccessReady = %s", c)
		}
		if controllerutil.ContainsFinalizer(at, v1alpha1.AccessFinalizer) {
			t.Error("the finalizer is still there")
		}
		s, _ := w.State(p)
		if len(s.AllowedHosts) != 0 || !s.Namespaces[0].Enabled {
			t.Errorf("subsystem = %+v, want nobody admitted and the namespace enabled", s)
		}
	})
}

func TestTakeoverAdmitsTheNextHostOnlyAfterTheLast(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		first := w.Node.Attachment(p, "consumer-0")
		w.Create(first)
		a.MustSettle()
		old, err := w.Node.Connect(first.Spec.NodeID, p)
		if err != nil {
			t.Fatal(err)
		}
		w.Delete(first)
		a.MustSettle()
		second := w.Node.Attachment(p, "consumer-1")
		if second.Name != first.Name {
			t.Fatalf("names %q and %q differ: two attachments of a single-writer volume could exist", first.Name, second.Name)
		}
		w.Create(second)
		a.MustSettle()
		s, _ := w.State(p)
		if diff := cmp.Diff([]string{second.Spec.HostNQN}, s.AllowedHosts); diff != "" {
			t.Errorf("hosts (-want +got):\n%s", diff)
		}
		if err := old.Write(1, "stale"); err == nil {
			t.Error("the old host writes to the new one's volume")
		}
	})
}

func TestSharedVolumeKeepsItsOtherHosts(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported(shared)
		one, two := w.Node.Attachment(p, "consumer-0"), w.Node.Attachment(p, "consumer-1")
		w.Create(one)
		w.Create(two)
		a.MustSettle()
		if !w.Admits(one, p) || !w.Admits(two, p) {
			t.Fatal("not both are admitted")
		}
		w.Delete(one)
		a.MustSettle()
		if w.Admits(one, p) || !w.Admits(two, p) {
			t.Error("want only the second host admitted")
		}
		if _, err := w.Node.Connect(two.Spec.NodeID, p); err != nil {
			t.Errorf("the host that stays cannot connect: %v", err)
		}
	})
}

func TestAttachmentsThatAreRefused(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		for name, c := range map[string]struct {
			change   func(*v1alpha1.NVMeVolumeAttachment)
			want     string
			mentions string
		}{
			"volume in another life": {
				change: func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.VolumeRef.UID = agenttest.UID("before") },
				want:   "False/VolumeMismatch", mentions: string(agenttest.UID("before")),
			},
			"volume that does not exist": {
				change: func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.VolumeRef.Name = "pvc-none" },
				want:   "False/VolumeMismatch", mentions: "pvc-none",
			},
			"volume of the pool family": {
				change: func(a *v1alpha1.NVMeVolumeAttachment) {
					a.Spec.VolumeRef.Kind, a.Spec.VolumeRef.Namespace = v1alpha1.KindVolume, ""
				},
				want: "False/VolumeMismatch", mentions: "Volume",
			},
			"second attachment of a single-writer volume": {
				change: func(a *v1alpha1.NVMeVolumeAttachment) { a.Name = "att-mine" },
				want:   "False/GrantFailed", mentions: "att-mine",
			},
			"host NQN of another node": {
				change: func(a *v1alpha1.NVMeVolumeAttachment) { a.Spec.HostNQN = identity.HostNQN("other") },
				want:   "False/GrantFailed", mentions: identity.HostNQN("other"),
			},
		} {
			t.Run(name, func(t *testing.T) {
				w := on.Open(t)
				a, p := w.Exported()
				at := w.Node.Attachment(p, scenario.Consumer)
				c.change(at)
				w.Create(at)
				if err := a.Settle(); !errors.Is(err, reconcile.TerminalError(nil)) {
					t.Errorf("error = %v, want a terminal one", err)
				}
				w.Reload(at)
				if got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); got != c.want {
					t.Errorf("AccessReady = %s, want %s", got, c.want)
				}
				if m := scenario.Message(at.Status.Conditions, v1alpha1.ConditionAccessReady); !strings.Contains(m, c.mentions) {
					t.Errorf("message %q does not mention %q", m, c.mentions)
				}
				if s, _ := w.State(p); len(s.AllowedHosts) != 0 {
					t.Errorf("hosts = %v, want none", s.AllowedHosts)
				}
				w.Delete(at)
				_ = a.Settle()
				if w.Reload(at) {
					t.Errorf("detach is stuck: %s", scenario.Message(at.Status.Conditions, v1alpha1.ConditionAccessReady))
				}
			})
		}
	})
}

func TestAttachWaitsForTheExport(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		p := w.Node.Partition("pvc-1", scenario.VolumeSize)
		w.Create(p)
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a := w.Boot()
		if _, err := a.ReconcileAttachment(at); err != nil {
			t.Fatal(err)
		}
		w.Reload(at)
		if got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); got != "False/VolumeNotExported" {
			t.Errorf("AccessReady = %s before the export", got)
		}
		a.MustSettle()
		w.Reload(at)
		if got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); got != "True/Granted" {
			t.Errorf("AccessReady = %s after it", got)
		}
	})
}

func TestNobodyIsAdmittedWithoutOurFinalizer(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		at.Finalizers = nil
		w.Create(at)
		if _, err := a.ReconcileAttachment(at); err != nil {
			t.Fatal(err)
		}
		if w.Admits(at, p) {
			t.Error("the host is admitted before the attachment has the finalizer")
		}
		a.MustSettle()
		w.Reload(at)
		if !controllerutil.ContainsFinalizer(at, v1alpha1.AccessFinalizer) || !w.Admits(at, p) {
			t.Errorf("finalizers %v, admitted %v: want both in the end", at.Finalizers, w.Admits(at, p))
		}
	})
}

func TestDeletionWaitsForAttachmentsAndNamesThem(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a.MustSettle()
		w.Delete(p)
		a.MustSettle()
		w.Reload(p)
		if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported); got != "False/Deleting" {
			t.Errorf("Exported = %s", got)
		}
		if m := scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported); !strings.Contains(m, at.Name) || !strings.Contains(m, scenario.Consumer) {
			t.Errorf("message %q does not name the attachment", m)
		}
		if _, ok := w.State(p); !ok || len(w.Node.VolumeIDs()) != 1 {
			t.Error("the volume was taken from under its host")
		}
		w.Delete(at)
		a.MustSettle()
		if w.Reload(p) || len(w.Node.VolumeIDs()) != 0 {
			t.Error("the deletion did not go on after the detach")
		}
	})
}

func TestADeletingVolumeAdmitsNobodyNew(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported(shared)
		w.Create(w.Node.Attachment(p, "consumer-0"))
		a.MustSettle()
		w.Delete(p)
		late := w.Node.Attachment(p, "consumer-1")
		w.Create(late)
		a.MustSettle()
		w.Reload(late)
		if got := scenario.Condition(late.Status.Conditions, v1alpha1.ConditionAccessReady); got != "False/VolumeNotExported" || w.Admits(late, p) {
			t.Errorf("AccessReady = %s, admitted %v", got, w.Admits(late, p))
		}
	})
}

func TestFormatRecordTravelsFromAttachmentToVolumeAndOn(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		first := w.Node.Attachment(p, "consumer-0")
		w.Create(first)
		a.MustSettle()
		record := agenttest.Formatted(p)
		started := &v1alpha1.FilesystemStatus{Type: record.Type, UUID: record.UUID, FormatStartedAt: record.FormatStartedAt}
		scenario.SetStatus(w, first, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.Filesystem = started })
		if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
			t.Errorf("a format that is not finished was written to the volume: %v", got)
		}
		scenario.SetStatus(w, first, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.Filesystem = record })
		if diff := cmp.Diff(map[string]int{"NVMePartition/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
			t.Errorf("writes (-want +got):\n%s", diff)
		}
		w.Delete(first)
		a.MustSettle()
		second := w.Node.Attachment(p, "consumer-1")
		w.Create(second)
		if diff := cmp.Diff(map[string]int{"NVMeVolumeAttachment/status": 1}, a.WritesDuring(a.MustSettle)); diff != "" {
			t.Errorf("writes of the second attach (-want +got):\n%s", diff)
		}
		w.Reload(second)
		if diff := cmp.Diff(record, second.Status.Filesystem); diff != "" {
			t.Errorf("record that the second node gets (-want +got):\n%s", diff)
		}
	})
}

// A further reader is let in when the first one's record is on the volume, and not
// before: the first one writes until then.
func TestManyReadACopyOnceItsJournalIsReplayed(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported(func(p *v1alpha1.NVMePartition) { p.Spec.AccessMode = v1alpha1.ReadOnlyMany })
		scenario.SetStatus(w, p, func(p *v1alpha1.NVMePartition) { p.Status.Filesystem = agenttest.Formatted(p) })
		first, second := w.Node.Attachment(p, "consumer-0"), w.Node.Attachment(p, "consumer-1")
		second.Name = identity.SharedAttachmentName(string(p.UID), "consumer-1")
		w.Create(first)
		w.Create(second)
		if err := a.Settle(); !errors.Is(err, reconcile.TerminalError(nil)) {
			t.Errorf("error = %v, want a terminal one", err)
		}
		w.Reload(second)
		if c := scenario.Condition(second.Status.Conditions, v1alpha1.ConditionAccessReady); !w.Admits(first, p) || w.Admits(second, p) || c != "False/GrantFailed" {
			t.Errorf("admitted %v and %v (AccessReady = %s), want the first alone", w.Admits(first, p), w.Admits(second, p), c)
		}
		w.Reload(first)
		scenario.SetStatus(w, first, func(at *v1alpha1.NVMeVolumeAttachment) {
			now := metav1.NewTime(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
			at.Status.Filesystem = agenttest.Formatted(p)
			at.Status.Filesystem.RecoveredAt = &now
		})
		_ = a.Settle() // its first pass may see the second one refused still
		a.MustSettle()
		w.Reload(p)
		if !p.Status.Filesystem.Recovered() || !w.Admits(first, p) || !w.Admits(second, p) {
			t.Errorf("record %+v, admitted %v and %v, want both", p.Status.Filesystem, w.Admits(first, p), w.Admits(second, p))
		}
	})
}

func TestAnUnfinishedFormatIsRecordedBeforeItsAttachmentGoes(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a.MustSettle()
		began := metav1.NewTime(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC))
		want := &v1alpha1.FilesystemStatus{Type: v1alpha1.Ext4, UUID: identity.FilesystemUUID(string(p.UID)), FormatStartedAt: &began}
		scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.Filesystem = want })
		w.Delete(at)
		a.MustSettle()
		w.Reload(p)
		if diff := cmp.Diff(want, p.Status.Filesystem); diff != "" {
			t.Errorf("record of the volume (-want +got):\n%s", diff)
		}
	})
}

// A host that somebody let in by hand, past all attachments, holds the volume where
// the kernel shows it.
func TestAVolumeStaysWhileAHostIsConnected(t *testing.T) {
	w := scenario.NewWorld(t)
	w.Node.Kernel = nvmeoftest.NewKernel(nvmeoftest.WithDebugfs())
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	w.Create(p)
	a := w.Boot()
	a.MustSettle()
	const host = "nqn.2014-08.org.example:by-hand"
	nqn := agenttest.NQN(p)
	for _, err := range []error{
		w.Node.Kernel.Mkdir("hosts/" + host),
		w.Node.Kernel.Symlink("hosts/"+host, "subsystems/"+nqn+"/allowed_hosts/"+host),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	guest, err := w.Node.Kernel.Connect(host, nqn, scenario.Listener())
	if err != nil {
		t.Fatal(err)
	}
	w.Delete(p)
	a.MustSettle()
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported); got != "False/"+v1alpha1.ReasonHostsConnected {
		t.Errorf("Exported = %s", got)
	}
	if m := scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported); !strings.Contains(m, host) {
		t.Errorf("message %q does not name the host", m)
	}
	if !guest.Live() {
		t.Error("the host was cut off")
	}
	w.Node.Kernel.Disconnect(guest)
	a.MustSettle()
	if w.Reload(p) {
		t.Errorf("the volume is still there: %s", scenario.Message(p.Status.Conditions, v1alpha1.ConditionExported))
	}
}

// What distort-manager said of a silent agent is overtaken by what the agent has
// to say.
func TestAgentOvertakesWhatWasSaidOfItsSilence(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		a, p := w.Exported()
		at := w.Node.Attachment(p, scenario.Consumer)
		at.Finalizers = append(at.Finalizers, scenario.Keep)
		w.Create(at)
		a.MustSettle()
		scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) {
			c := &at.Status.Conditions[0]
			c.Status, c.Reason, c.Message = metav1.ConditionUnknown, v1alpha1.ReasonStorageNodeSilent, "silent"
		})
		w.Delete(at)
		a.MustSettle()
		w.Reload(at)
		if got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); got != "False/Revoked" {
			t.Errorf("AccessReady = %s", got)
		}
	})
}

// A drive that does not answer holds the drain: nothing is released, and the
// condition says which proof is missing.
func TestDetachWithoutProofReleasesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, a, p := scenario.Exported(t)
		at := w.Node.Attachment(p, scenario.Consumer)
		w.Create(at)
		a.MustSettle()
		host, err := w.Node.Kernel.Connect(at.Spec.HostNQN, agenttest.NQN(p), scenario.Listener())
		if err != nil {
			t.Fatal(err)
		}
		if err := host.Submit(1, "in flight"); err != nil {
			t.Fatal(err)
		}
		s, _ := w.State(p)
		device := s.Namespaces[0].DevicePath
		w.Node.Kernel.Hang(device)
		w.Delete(at)
		_, err = a.Access.Reconcile(context.Background(), scenario.RequestOf(at))
		if err == nil || errors.Is(err, reconcile.TerminalError(nil)) {
			t.Errorf("error = %v, want one that is tried again", err)
		}
		if !w.Reload(at) {
			t.Fatal("the attachment went without a proof")
		}
		if got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); got != "False/Revoking" || at.Status.Revocation != nil {
			t.Errorf("AccessReady = %s, evidence %+v", got, at.Status.Revocation)
		}
		if m := scenario.Message(at.Status.Conditions, v1alpha1.ConditionAccessReady); !strings.Contains(m, "drain") {
			t.Errorf("message %q does not say what is missing", m)
		}
		w.Node.Kernel.Release(device)
		synctest.Wait()
		a.MustSettle()
		if w.Reload(at) {
			t.Error("the attachment is still there after the drive came back")
		}
	})
}
