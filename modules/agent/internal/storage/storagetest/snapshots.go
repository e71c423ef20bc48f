package storagetest

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func capabilities(r *run) {
	source := r.NewVolume("a", size)
	row := backend.Of(source)
	if _, ok := r.driver.(storage.Snapshotter); ok != row.Snapshots {
		r.Errorf("Snapshotter: %t, but backend %s has Snapshots: %t", ok, row.Name, row.Snapshots)
	}
	if _, ok := r.driver.(drive.Driver); ok != (row.Kind == v1alpha1.KindNVMePartition) {
		r.Errorf("drive.Driver: %t, but backend %s has kind %s", ok, row.Name, row.Kind)
	}
	if !row.Snapshots {
		r.create(source, nil)
		_, err := r.driver.Create(r.Context(), r.NewVolume("b", size), &objects.Source{Volume: source})
		r.want("Create from a source", err, storage.ErrUnsupported)
	}
}

func (r *run) snapshotter() storage.Snapshotter {
	s, ok := r.driver.(storage.Snapshotter)
	if !ok {
		r.Skip("the backend has no snapshots")
	}
	return s
}

// copyOf returns a volume whose spec names the source.
func (r *run) copyOf(from v1alpha1.VolumeSource) v1alpha1.Slice {
	v := r.NewVolume("copy", size)
	model.Place(v, func(at *model.Placement) { at.Source = from })
	return v
}

func restore(r *run) {
	driver, source := r.snapshotter(), r.NewVolume("a", size)
	r.create(source, nil)
	s := &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: "s", UID: agenttest.UID("s")}}
	taken, err := driver.CreateSnapshot(r.Context(), source, s)
	r.must("CreateSnapshot", err)
	if again, err := driver.CreateSnapshot(r.Context(), source, s); err != nil || again.ID != taken.ID || taken.ID == "" || taken.SizeBytes != size {
		r.Errorf("snapshot %+v, then %+v, %v", taken, again, err)
	}
	s.Status.BackendGUID, s.Status.PoolGUID = taken.ID, taken.Pool

	restored := r.copyOf(v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: s.Name, UID: s.UID}})
	d := r.create(restored, &objects.Source{Snapshot: s})
	if d.Zeroed {
		r.Error("a restored volume claims to read zero")
	}
	for range 2 {
		r.must("DeleteSnapshot", driver.DeleteSnapshot(r.Context(), source, s))
	}
	r.present(restored, d)
	r.must("Delete", r.driver.Delete(r.Context(), restored))
	_, err = r.driver.Create(r.Context(), r.NewVolume("late", size), &objects.Source{Snapshot: s})
	r.want("Create from a deleted snapshot", err, objects.ErrSourceGone)
}

func clone(r *run) {
	r.snapshotter()
	source := r.NewVolume("a", size)
	r.create(source, nil)
	cloned := r.copyOf(v1alpha1.VolumeSource{Volume: new(source.GetReference())})
	d := r.create(cloned, &objects.Source{Volume: source})
	r.must("Delete", r.driver.Delete(r.Context(), source))
	r.absent(source)
	r.present(cloned, d)
}
