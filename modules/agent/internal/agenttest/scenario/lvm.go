package scenario

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm/lvmtest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// NewLVMWorld is a world whose volumes are of this volume manager.
func NewLVMWorld(t *testing.T, manager v1alpha1.VolumeManager) *World {
	t.Helper()
	w := NewWorld(t)
	w.Node.VolumeManager = manager
	return w
}

// ThinWritten makes a formatted thin volume with the write "before".
func ThinWritten(w *World) {
	CreateVolume(w)
	w.Boot().MustSettle()
	SetStatus(w, VolumeOf(w), func(p *v1alpha1.NVMePartition) { p.Status.Filesystem = agenttest.Formatted(p) })
	w.Node.LVM.Write(identity.ExternalID(string(VolumeOf(w).UID)), "before")
}

// ThinOverwritten is a formatted thin volume that has changed since its snapshot.
func ThinOverwritten(w *World) {
	ThinWritten(w)
	w.Create(LvolSnapshot(w))
	w.Boot().MustSettle()
	w.Node.LVM.Write(identity.ExternalID(string(VolumeOf(w).UID)), "after")
}

// ThinHolds checks that a thin volume has these writes and the first volume's format record.
func ThinHolds(which func(*World) *v1alpha1.NVMePartition, want ...string) func(*World) []string {
	return func(w *World) []string {
		p, all := which(w), w.Node.LVM.Volumes()
		w.Reload(p)
		i := slices.IndexFunc(all, func(v lvmtest.Volume) bool { return v.Name == p.Status.ExternalID })
		if i < 0 || !slices.Equal(all[i].Writes, want) || p.Status.Zeroed && p.Spec.Source != nil || !cmp.Equal(p.Status.Filesystem, agenttest.Formatted(VolumeOf(w))) {
			return []string{fmt.Sprintf("%s should hold %v; its status is %+v, and the drive has %+v", p.Name, want, p.Status, all)}
		}
		return nil
	}
}
