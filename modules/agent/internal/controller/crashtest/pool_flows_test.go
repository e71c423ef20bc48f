package crashtest_test

import (
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// poolFlows are what an agent does with volumes on pools and their snapshots. With
// those of drives and inventory they come to every effect.
func poolFlows() []flow {
	return []flow{
		{name: "pool-objects-restored", arrange: scenario.WithSnapshot, action: scenario.RestoreObjects, check: fine},
		{
			name: "pool-provision", arrange: scenario.WithPool,
			action: func(w *scenario.World) {
				v := scenario.ZvolOf(w)
				v.Finalizers = nil
				w.Create(v)
				w.Create(w.Node.Volume("zvol-2", scenario.VolumeSize))
			},
			check: fine,
		},
		{
			name: "pool-provision-deleted", arrange: scenario.WithPool, action: func(w *scenario.World) { w.Create(scenario.ZvolOf(w)) },
			meanwhile: func(w *scenario.World) { w.Delete(scenario.ZvolOf(w)) },
			check:     scenario.ZvolGone,
		},
		{name: "pool-attach", arrange: scenario.WithZvol, action: attachZvol, check: fine},
		{
			name: "pool-detach", arrange: func(w *scenario.World) { scenario.WithZvol(w); attachZvol(w) },
			action: func(w *scenario.World) { w.Delete(w.Node.Attachment(scenario.ZvolOf(w), scenario.Consumer)) }, check: fine,
		},
		{
			name: "pool-grow", arrange: func(w *scenario.World) { scenario.WithZvol(w); attachZvol(w) },
			action: func(w *scenario.World) { scenario.GrowZvol(w, scenario.Larger) },
			check:  fine,
		},
		{
			name: "pool-grow-unrecorded", arrange: scenario.WithPool, action: func(w *scenario.World) { w.Create(scenario.ZvolOf(w)) },
			meanwhile: func(w *scenario.World) { scenario.GrowZvol(w, scenario.Larger) },
			check:     fine,
		},
		{
			name: "pool-modify",
			arrange: func(w *scenario.World) {
				scenario.WithPool(w)
				v := scenario.ZvolOf(w)
				v.Spec.Compression = "lz4"
				w.Create(v)
				attachZvol(w)
			},
			action: func(w *scenario.World) { scenario.CompressZvol(w, "zstd") },
			check:  scenario.Compressed("zstd"),
		},
		{
			name: "pool-delete", arrange: scenario.WithZvol,
			action: func(w *scenario.World) {
				v := scenario.ZvolOf(w)
				w.Reload(v)
				before := v.DeepCopy()
				v.Finalizers = append(v.Finalizers, scenario.Keep)
				w.Must(w.API.Patch(w.T.Context(), v, client.MergeFrom(before)))
				w.Delete(v)
			},
			check: zvolDestroyed,
		},
		{name: "pool-restart", arrange: func(w *scenario.World) { scenario.WithZvol(w); attachZvol(w) }, action: func(w *scenario.World) { w.Node.Reboot() }, check: fine},
		{
			name: "snapshot", arrange: scenario.WithZvol, check: fine,
			action: func(w *scenario.World) {
				s := scenario.SnapshotOf(w, scenario.ZvolOf(w))
				s.Finalizers = nil
				w.Create(s)
			},
		},
		{
			name: "snapshot-deleted", arrange: scenario.WithZvol, check: fine,
			action:    func(w *scenario.World) { w.Create(scenario.SnapshotOf(w, scenario.ZvolOf(w))) },
			meanwhile: func(w *scenario.World) { w.Delete(scenario.SnapshotOf(w, scenario.ZvolOf(w))) },
		},
		{name: "snapshot-restore", arrange: scenario.WithSnapshot, action: func(w *scenario.World) { w.Create(scenario.Restored(w)) }, check: withFormat},
		{
			name: "snapshot-restore-deleted", arrange: scenario.WithSnapshot, check: fine,
			action:    func(w *scenario.World) { w.Create(scenario.Restored(w)) },
			meanwhile: func(w *scenario.World) { w.Delete(scenario.Restored(w)) },
		},
		{name: "copy", arrange: scenario.WithFormattedZvol, action: func(w *scenario.World) { w.Create(scenario.Copied(w)) }, check: withFormat},
		{
			name: "copy-deleted", arrange: scenario.WithFormattedZvol, check: fine,
			action:    func(w *scenario.World) { w.Create(scenario.Copied(w)) },
			meanwhile: func(w *scenario.World) { w.Delete(scenario.Copied(w)) },
		},
		{
			name: "copy-without-source", arrange: scenario.WithFormattedZvol, check: withFormat,
			action: func(w *scenario.World) { w.Create(scenario.Copied(w)) }, meanwhile: func(w *scenario.World) { w.Delete(scenario.ZvolOf(w)) },
		},
		{name: "group", arrange: scenario.WithTrio, action: snapshotTrio, check: groupTaken},
		{
			name: "group-deleted", arrange: scenario.WithTrio, action: snapshotTrio, check: fine,
			meanwhile: func(w *scenario.World) {
				for _, s := range scenario.GroupOf(w, scenario.Trio(w)...) {
					w.Delete(s)
				}
			},
		},
		familyDeletes("source"), familyDeletes("snapshot"), familyDeletes("restored"), familyDeletes("copied"),
	}
}

func snapshotTrio(w *scenario.World) {
	for _, s := range scenario.GroupOf(w, scenario.Trio(w)...) {
		w.Create(s)
	}
}

// groupTaken checks that each snapshot of the group has the size of its source.
func groupTaken(w *scenario.World) (wrong []string) {
	sources := scenario.Trio(w)
	for i, s := range scenario.GroupOf(w, sources...) {
		if w.Reload(s); !s.Status.Atomic || s.Status.Size != sources[i].GetSize() {
			wrong = append(wrong, fmt.Sprintf("%s has status %+v", s.Name, s.Status))
		}
	}
	return wrong
}

// familyDeletes is the deletion of one of a family, and of the others while it goes.
func familyDeletes(first string) flow {
	return flow{
		name: "family-delete-" + first,
		arrange: func(w *scenario.World) {
			scenario.WithSnapshot(w)
			w.Create(scenario.Restored(w))
			w.Create(scenario.Copied(w))
		},
		action: func(w *scenario.World) { w.Delete(scenario.Family(w)[first]) },
		meanwhile: func(w *scenario.World) {
			for name, o := range scenario.Family(w) {
				if name != first {
					w.Delete(o)
				}
			}
		},
		check: scenario.FamilyGone,
	}
}

// withFormat checks that what was made of the volume begins with its format record.
func withFormat(w *scenario.World) []string {
	for _, v := range w.Volumes() {
		if v.Spec.SourceSnapshot == nil && v.Spec.SourceVolume == nil {
			continue
		}
		if diff := cmp.Diff(agenttest.Formatted(scenario.ZvolOf(w)), v.Status.Filesystem); diff != "" {
			return []string{"format record of " + v.Name + " (-want +got):\n" + diff}
		}
	}
	return nil
}

func attachZvol(w *scenario.World) {
	w.Create(w.Node.Attachment(scenario.ZvolOf(w), scenario.Consumer))
}

// zvolDestroyed lets the object go that somebody else kept until now.
func zvolDestroyed(w *scenario.World) []string {
	out := scenario.ZvolsLeft(w)
	v := scenario.ZvolOf(w)
	if !w.Reload(v) || v.Status.State != v1alpha1.VolumeDestroyed || !slices.Equal(v.Finalizers, []string{scenario.Keep}) {
		out = append(out, fmt.Sprintf("the object is %s with finalizers %v", v.Status.State, v.Finalizers))
	}
	return out
}

func importFlows() []flow {
	return []flow{{
		name: "import-deleted", arrange: scenario.WithLegacy, action: func(w *scenario.World) { w.Create(scenario.Imported(w, "disk")) },
		meanwhile: func(w *scenario.World) { w.Delete(scenario.Imported(w, "disk")) },
		check: func(w *scenario.World) []string {
			if left := scenario.ZvolsLeft(w); !slices.Equal(left, []string{"zvol tank/disk"}) {
				return []string{fmt.Sprint("left are ", left)}
			}
			return nil
		},
	}}
}

func keyFlows() []flow {
	withKey := func(w *scenario.World) { scenario.WithPool(w); w.Create(scenario.Secret("key", scenario.RightKey)) }
	provision := func(w *scenario.World) { w.Create(scenario.Encrypted(scenario.ZvolOf(w), "key")) }
	reboot := func(w *scenario.World) { w.Node.Reboot() }
	return []flow{
		{name: "encrypted-provision", arrange: withKey, action: provision, meanwhile: reboot, check: fine},
		{
			name: "encrypted-copy", arrange: func(w *scenario.World) { withKey(w); provision(w) }, check: fine,
			action: func(w *scenario.World) { w.Create(scenario.Encrypted(scenario.Copied(w), "key")) }, meanwhile: reboot,
		},
	}
}
