package app_test

import (
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/agent/internal/volume/volumetest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

func lvolSnapshot(w *world) *v1alpha1.Snapshot { return w.node.Snapshot("snap-1", volumeOf(w)) }

// lvolRestored is larger than its snapshot.
func lvolRestored(w *world) *v1alpha1.NVMePartition {
	p, s := w.node.Partition("restored", larger), lvolSnapshot(w)
	p.Spec.Source = &v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: s.Name, UID: s.UID}}
	return p
}

func lvolCopied(w *world) *v1alpha1.NVMePartition {
	p := w.node.Partition("copied", sliceSize)
	p.Spec.Source = &v1alpha1.VolumeSource{Volume: new(volumeOf(w).GetReference())}
	return p
}

// inUse is a volume that its host has formatted and written to.
func inUse(w *world) {
	attached(w)
	w.boot().mustSettle()
	setStatus(w, volumeOf(w), func(p *v1alpha1.NVMePartition) { p.Status.Filesystem = volumetest.Formatted(p) })
	w.hostWrites("before")
}

// overwritten is a volume in use that has changed since its snapshot.
func overwritten(w *world) {
	inUse(w)
	w.create(lvolSnapshot(w))
	w.boot().mustSettle()
	w.hostWrites("after")
}

func (w *world) hostWrites(data string) {
	w.t.Helper()
	host, err := w.node.Connect(consumer, volumeOf(w))
	w.must(err)
	w.must(host.Write(identity.NSID, data))
}

// lvol is the partition's logical volume as SPDK has it.
func (w *world) lvol(p *v1alpha1.NVMePartition) lvol.Volume {
	w.t.Helper()
	w.reload(p)
	v, err := w.node.Lvols().Get(w.t.Context(), volume.SliceUUID(p))
	w.must(err)
	return v
}

// holds checks that a volume has these writes and the first one's format record, and
// depends on nothing.
func holds(which func(*world) *v1alpha1.NVMePartition, want ...string) func(*world) []string {
	return func(w *world) []string {
		p := which(w)
		v := w.lvol(p)
		var got []string
		for _, write := range w.node.SPDK.Writes(v.UUID) {
			got = append(got, write.Data)
		}
		if !slices.Equal(got, want) || v.Origin != "" || !cmp.Equal(p.Status.Filesystem, volumetest.Formatted(volumeOf(w))) {
			return []string{fmt.Sprintf("%s holds %v, want %v; it is based on %q, with the format record %v", p.Name, got, want, v.Origin, p.Status.Filesystem)}
		}
		return nil
	}
}

// snapshotsTake checks what the first volume accounts for.
func snapshotsTake(bytes int64) func(*world) []string {
	return func(w *world) []string {
		p := volumeOf(w)
		if w.reload(p); p.Status.SnapshotCapacity != bytes {
			return []string{fmt.Sprintf("snapshots take %d bytes, want %d", p.Status.SnapshotCapacity, bytes)}
		}
		return nil
	}
}

var someLimits = v1alpha1.RateLimits{ReadWriteIOPS: 2000, ReadWriteMiBps: 30, ReadMiBps: 20, WriteMiBps: 10}

// limit asks for rate limits, as distort-csi does.
func limit(w *world, limits v1alpha1.RateLimits) {
	p := volumeOf(w)
	w.reload(p)
	p.Spec.RateLimits, p.Generation = limits, p.Generation+1
	w.must(w.api.Update(w.t.Context(), p))
}

// limited checks that object and target have someLimits.
func limited(w *world) []string {
	p := volumeOf(w)
	got := w.lvol(p).Limits
	if got != (lvol.Limits{RWIOs: 2000, RWMiB: 30, RMiB: 20, WMiB: 10}) || p.Status.RateLimits != someLimits ||
		condition(p.Status.Conditions, v1alpha1.ConditionModified) != "True/Modified" {
		return []string{fmt.Sprintf("SPDK has the limits %+v, the status is %+v", got, p.Status)}
	}
	return nil
}

// lvolFlows are what an agent does with logical volumes alone.
func lvolFlows() []flow {
	take, drop := func(w *world) { w.create(lvolSnapshot(w)) }, func(w *world) { w.delete(lvolSnapshot(w)) }
	restore, clone := func(w *world) { w.create(lvolRestored(w)) }, func(w *world) { w.create(lvolCopied(w)) }
	return []flow{
		{name: "snapshot", arrange: createVolume, action: take, check: snapshotsTake(sliceSize)},
		{name: "snapshot-deleted", arrange: createVolume, action: take, meanwhile: drop, check: snapshotsTake(0)},
		{name: "snapshot-delete", arrange: overwritten, action: drop, check: holds(volumeOf, "before", "after")},
		{name: "restore", arrange: overwritten, action: restore, meanwhile: drop, check: holds(lvolRestored, "before")},
		{name: "clone", arrange: overwritten, action: clone, check: holds(lvolCopied, "before", "after")},
		{name: "clone-deleted", arrange: inUse, action: clone, meanwhile: func(w *world) { w.delete(lvolCopied(w)) }, check: holds(volumeOf, "before")},
		{name: "limit", arrange: attached, action: func(w *world) { limit(w, someLimits) }, check: limited},
	}
}
