package app_test

import (
	"cmp"
	"errors"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/volume/volumetest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

// attachUniquely creates an attachment as the driver does for a node with unique NQNs.
func (w *world) attachUniquely(s v1alpha1.Slice, node string) *v1alpha1.NVMeVolumeAttachment {
	a := w.node.Attachment(s, node)
	a.UID, a.Spec.UniqueNQNs, a.Spec.AttachmentID = "", true, string(volumetest.UID(node+string(rune('a'+w.made))))
	if v1alpha1.AttachesSideBySide(s) {
		a.Name = identity.SharedAttachmentName(string(s.GetUID()), node)
	}
	w.create(a)
	return a
}

// connect connects as the node's plugin does, by what the objects say.
func (w *world) connect(a *v1alpha1.NVMeVolumeAttachment, s v1alpha1.Slice) *nvmeoftest.Controller {
	w.t.Helper()
	w.reload(a)
	w.reload(s)
	portal := s.GetPortals()[0]
	at := nvmeof.Listener{Transport: nvmeof.Transport(portal.Transport), Address: addr(portal.Address), Port: uint16(portal.Port)}
	c, err := w.node.Kernel.Connect(cmp.Or(a.Status.HostNQN, a.Spec.HostNQN), cmp.Or(a.Status.SubsystemNQN, s.GetNQN()), at)
	if err != nil {
		w.t.Fatal(err)
	}
	return c
}

func TestAConnectionOfAnEndedAttachmentIsNeverAdmittedAgain(t *testing.T) {
	w := newWorld(t)
	p := w.node.Partition("pvc-1", sliceSize)
	w.create(p)
	first := w.attachUniquely(p, consumer)
	a := w.boot()
	a.mustSettle()
	old := w.connect(first, p)
	w.delete(first)
	a.mustSettle()
	second := w.attachUniquely(p, consumer)
	a.mustSettle()
	if err := old.Write(1, "queued before the fence"); !errors.Is(err, nvmeoftest.ErrNotAllowed) {
		t.Errorf("the old controller: %v, want it refused", err)
	}
	if err := w.connect(second, p).Write(1, "new"); err != nil {
		t.Error(err)
	}
}

func TestAnAttachmentThatAnOlderAgentGrantedKeepsTheNodesNQN(t *testing.T) {
	w := newWorld(t)
	p := w.node.Partition("pvc-1", sliceSize)
	w.create(p)
	at := w.attachUniquely(p, consumer)
	setStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.ObservedAttachmentID = at.Spec.AttachmentID })
	w.boot().mustSettle()
	if w.reload(at); at.Status.HostNQN != "" || !w.admits(at, p) {
		t.Errorf("status.hostNQN %q; the node's NQN is admitted: %t", at.Status.HostNQN, w.admits(at, p))
	}
}

func TestANodeThatLeavesASharedVolumeDisturbsNoOther(t *testing.T) {
	w := newWorld(t)
	p := w.node.Partition("pvc-1", sliceSize)
	p.Spec.AccessMode, p.Spec.AccessType, p.Spec.Filesystem = v1alpha1.ReadWriteMany, v1alpha1.AccessBlock, ""
	w.create(p)
	// One of the hosts that stay has a plugin of the first release.
	older := w.node.Attachment(p, "older")
	older.Name = identity.SharedAttachmentName(string(p.UID), "older")
	w.create(older)
	stays, leaves := w.attachUniquely(p, "stays"), w.attachUniquely(p, "leaves")
	a := w.boot()
	a.mustSettle()
	hosts, gone := []*nvmeoftest.Controller{w.connect(older, p), w.connect(stays, p)}, w.connect(leaves, p)

	w.delete(leaves)
	a.mustSettle()
	if err := gone.Write(1, "late"); err == nil || w.reload(leaves) {
		t.Errorf("the node that left writes with %v, or its attachment is still there", err)
	}
	p.Spec.Size *= 2
	if err := w.api.Update(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	a.mustSettle()
	for i, host := range hosts {
		if size, err := host.Size(1); err != nil || size != p.Spec.Size || host.LostDisk() {
			t.Errorf("host %d sees %d bytes, %v; lost its disk: %t", i, size, err, host.LostDisk())
		}
	}
	if found, err := a.verifier().Verify(t.Context(), []v1alpha1.Slice{p}); err != nil || len(found.Broken)+len(found.Strangers) > 0 {
		t.Errorf("the check finds %+v, %v", found, err)
	}
	w.delete(stays)
	w.delete(older)
	w.delete(p)
	a.mustSettle()
	if exports := w.node.Exports(t); len(exports) > 0 {
		t.Errorf("%v are left", exports)
	}
}
