package attachment_test

import (
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

func TestAConnectionOfAnEndedAttachmentIsNeverAdmittedAgain(t *testing.T) {
	w := scenario.NewWorld(t)
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	w.Create(p)
	first := w.AttachUniquely(p, scenario.Consumer)
	a := w.Boot()
	a.MustSettle()
	old := w.Connect(first, p)
	w.Delete(first)
	a.MustSettle()
	second := w.AttachUniquely(p, scenario.Consumer)
	a.MustSettle()
	if err := old.Write(1, "queued before the fence"); !errors.Is(err, nvmeoftest.ErrNotAllowed) {
		t.Errorf("the old controller: %v, want it refused", err)
	}
	if err := w.Connect(second, p).Write(1, "new"); err != nil {
		t.Error(err)
	}
}

func TestAnAttachmentThatAnOlderAgentGrantedKeepsTheNodesNQN(t *testing.T) {
	w := scenario.NewWorld(t)
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	w.Create(p)
	at := w.AttachUniquely(p, scenario.Consumer)
	scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.ObservedAttachmentID = at.Spec.AttachmentID })
	w.Boot().MustSettle()
	if w.Reload(at); at.Status.HostNQN != "" || !w.Admits(at, p) {
		t.Errorf("status.hostNQN %q; the node's NQN is admitted: %t", at.Status.HostNQN, w.Admits(at, p))
	}
}

func TestANodeThatLeavesASharedVolumeDisturbsNoOther(t *testing.T) {
	w := scenario.NewWorld(t)
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	p.Spec.AccessMode, p.Spec.AccessType, p.Spec.Filesystem = v1alpha1.ReadWriteMany, v1alpha1.AccessBlock, ""
	w.Create(p)
	// One of the hosts that stay has a plugin of version 0.0.1.
	older := w.Node.Attachment(p, "older")
	older.Name = identity.SharedAttachmentName(string(p.UID), "older")
	w.Create(older)
	stays, leaves := w.AttachUniquely(p, "stays"), w.AttachUniquely(p, "leaves")
	a := w.Boot()
	a.MustSettle()
	hosts, gone := []*nvmeoftest.Controller{w.Connect(older, p), w.Connect(stays, p)}, w.Connect(leaves, p)

	w.Delete(leaves)
	a.MustSettle()
	if err := gone.Write(1, "late"); err == nil || w.Reload(leaves) {
		t.Errorf("the node that left writes with %v, or its attachment is still there", err)
	}
	p.Spec.Size *= 2
	if err := w.API.Update(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	a.MustSettle()
	for i, host := range hosts {
		if size, err := host.Size(1); err != nil || size != p.Spec.Size || host.LostDisk() {
			t.Errorf("host %d sees %d bytes, %v; lost its disk: %t", i, size, err, host.LostDisk())
		}
	}
	if found, err := a.Verifier().Verify(t.Context(), []v1alpha1.Slice{p}); err != nil || len(found.Broken)+len(found.Orphans) > 0 {
		t.Errorf("the check finds %+v, %v", found, err)
	}
	w.Delete(stays)
	w.Delete(older)
	w.Delete(p)
	a.MustSettle()
	if exports := w.Node.Exports(t); len(exports) > 0 {
		t.Errorf("%v are left", exports)
	}
}
