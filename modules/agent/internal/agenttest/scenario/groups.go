package scenario

import (
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// GroupOf returns the Snapshots of one group of these volumes.
func GroupOf(w *World, sources ...v1alpha1.Slice) []*v1alpha1.Snapshot {
	var members []*v1alpha1.Snapshot
	for i, source := range sources {
		s := w.Node.Snapshot(fmt.Sprint("group-", i), source)
		s.Spec.Group = &v1alpha1.SnapshotGroup{Name: "group", ID: string(agenttest.UID("group")), Size: int32(len(sources))}
		members = append(members, s)
	}
	return members
}

// Trio is a zvol, its clone and a dataset.
func Trio(w *World) []v1alpha1.Slice {
	return []v1alpha1.Slice{ZvolOf(w), Copied(w), OverNFS(w.Node.Volume("dataset", Larger))}
}

// WithTrio has the pool, and the volumes of Trio on it.
func WithTrio(w *World) {
	WithPool(w)
	for _, v := range Trio(w) {
		w.Create(v)
	}
	w.Boot().MustSettle()
}
