package scenario

import (
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// LvolSnapshot is the Snapshot of VolumeOf.
func LvolSnapshot(w *World) *v1alpha1.Snapshot { return w.Node.Snapshot("snap-1", VolumeOf(w)) }

// LvolRestored is larger than its snapshot.
func LvolRestored(w *World) *v1alpha1.NVMePartition {
	p, s := w.Node.Partition("restored", Larger), LvolSnapshot(w)
	p.Spec.Source = &v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: s.Name, UID: s.UID}}
	return p
}

// LvolCopied is a clone of VolumeOf.
func LvolCopied(w *World) *v1alpha1.NVMePartition {
	p := w.Node.Partition("copied", VolumeSize)
	p.Spec.Source = &v1alpha1.VolumeSource{Volume: new(VolumeOf(w).GetReference())}
	return p
}

// InUse is a volume that its host has formatted and written to.
func InUse(w *World) {
	Attached(w)
	w.Boot().MustSettle()
	SetStatus(w, VolumeOf(w), func(p *v1alpha1.NVMePartition) { p.Status.Filesystem = agenttest.Formatted(p) })
	w.hostWrites("before")
}

// Overwritten is a volume in use that has changed since its snapshot.
func Overwritten(w *World) {
	InUse(w)
	w.Create(LvolSnapshot(w))
	w.Boot().MustSettle()
	w.hostWrites("after")
}

func (w *World) hostWrites(data string) {
	w.T.Helper()
	host, err := w.Node.Connect(Consumer, VolumeOf(w))
	w.Must(err)
	w.Must(host.Write(identity.NSID, data))
}

// Lvol is the partition's logical volume as SPDK has it.
func (w *World) Lvol(p *v1alpha1.NVMePartition) lvol.Volume {
	w.T.Helper()
	w.Reload(p)
	v, err := w.Node.Lvols().Get(w.T.Context(), drive.ID(p))
	w.Must(err)
	return v
}

// Holds checks that a volume has these writes and the first one's format record, and
// depends on nothing.
func Holds(which func(*World) *v1alpha1.NVMePartition, want ...string) func(*World) []string {
	return func(w *World) []string {
		p := which(w)
		v := w.Lvol(p)
		var got []string
		for _, write := range w.Node.SPDK.Writes(v.UUID) {
			got = append(got, write.Data)
		}
		if !slices.Equal(got, want) || v.Origin != "" || !cmp.Equal(p.Status.Filesystem, agenttest.Formatted(VolumeOf(w))) {
			return []string{fmt.Sprintf("%s holds %v, want %v; it is based on %q, with the format record %v", p.Name, got, want, v.Origin, p.Status.Filesystem)}
		}
		return nil
	}
}

// SnapshotsTake checks what the first volume accounts for.
func SnapshotsTake(bytes int64) func(*World) []string {
	return func(w *World) []string {
		p := VolumeOf(w)
		w.Reload(p)
		if p.Status.SnapshotCapacity != bytes {
			return []string{fmt.Sprintf("snapshots take %d bytes, want %d", p.Status.SnapshotCapacity, bytes)}
		}
		return nil
	}
}

// SomeLimits are valid rate limits.
var SomeLimits = v1alpha1.RateLimits{ReadWriteIOPS: 2000, ReadWriteMiBps: 30, ReadMiBps: 20, WriteMiBps: 10}

// Limit asks for rate limits, as distort-csi does.
func Limit(w *World, limits v1alpha1.RateLimits) {
	p := VolumeOf(w)
	w.Reload(p)
	p.Spec.RateLimits, p.Generation = limits, p.Generation+1
	w.Must(w.API.Update(w.T.Context(), p))
}

// Limited checks that object and target have SomeLimits.
func Limited(w *World) []string {
	p := VolumeOf(w)
	got := w.Lvol(p).Limits
	if got != (lvol.Limits{RWIOs: 2000, RWMiB: 30, RMiB: 20, WMiB: 10}) || p.Status.RateLimits != SomeLimits ||
		Condition(p.Status.Conditions, v1alpha1.ConditionModified) != "True/Modified" {
		return []string{fmt.Sprintf("SPDK has the limits %+v, the status is %+v", got, p.Status)}
	}
	return nil
}
