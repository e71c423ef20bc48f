package mirrortest

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// RequestMigration asks for replica a to be migrated to b.
func RequestMigration(f *Fixture) {
	f.Mirror.Spec.Migration = &v1alpha1.Migration{Replica: "a", To: "b"}
}

// Migrating returns a volume with one replica under a pod, which is being copied from a to b for some cause.
// It also returns the name of the new replica.
func Migrating(t *testing.T, cause func(*Fixture)) (f *Fixture, next string) {
	t.Helper()
	f = New(v1alpha1.ReplicaCurrent)
	f.Mirror.Spec.Replicas = 1
	f.Publish()
	cause(f)
	f.Expect(t, "a=Current, Stale, held by pod, Replicated")
	next = f.Mirror.Status.Replicas[1].Name
	f.Export(next, "b")
	f.Partition(next).Spec.VolumeManager = backend.Of(f.Mirror).VolumeManager
	f.Partition(next).Status.AllocatedCapacity = f.Mirror.GetSize()
	f.Grant()
	f.Expect(t, "a=Current, b=Syncing, held by pod, Replicated")
	f.ExpectMigrating(t, v1alpha1.ReasonCopying)
	return f, next
}

// Seeded returns a partition that is copied from a smaller snapshot on node s to node a, and the names of both replicas.
func Seeded(t *testing.T) (f *Fixture, seed, replica string) {
	t.Helper()
	f = New()
	f.Mirror.Status = v1alpha1.VolumeMirrorStatus{}
	f.Mirror.Spec.Replicas = 1
	f.Mirror.Spec.Seed = &v1alpha1.MirrorSeed{Backend: "zfs", Size: Size / 2}
	f.Mirror.Spec.Partition.Source = &v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: "s"}}
	f.Expect(t, "Current")

	seed = f.Mirror.Status.Replicas[0].Name
	first := f.NewReplica(seed)
	onThinZFS := backend.Of(first).Name == backend.ZFS && model.StorageOf(first).Thin
	likeSnapshot := first.GetSize() == Size/2 && first.GetSource().Snapshot != nil
	if !model.IsSeed(first) || !onThinZFS || !likeSnapshot {
		t.Fatalf("the seed is %+v", first)
	}
	f.Export(seed, "s")
	f.Expect(t, "s=Current, Stale")

	replica = f.Mirror.Status.Replicas[1].Name
	f.Export(replica, "a")
	f.Grant()
	f.Expect(t, "s=Current, a=Syncing, held by s")
	f.ExpectExported(t, v1alpha1.ReasonCopying, Size/2)
	return f, seed, replica
}

// Cloning is a source under a pod, and its clone, whose first replica is on node g.
type Cloning struct {
	Source, Clone *Fixture
	// Target is the name of the clone's first replica.
	Target string
}

// BeginClone returns a source whose holder is rebuilding the clone target.
func BeginClone(t *testing.T) Cloning {
	t.Helper()
	source := New(v1alpha1.ReplicaCurrent)
	source.Mirror.Spec.Replicas = 1
	source.Mirror.Status.Filesystem = &v1alpha1.FilesystemStatus{UUID: "of the source", FormattedAt: &metav1.Time{Time: Start}}
	source.Partition("a").SetFilesystemStatus(source.Mirror.Status.Filesystem)
	source.Publish()

	clone := New()
	clone.Volume.Source = source.Volume
	clone.Mirror.Name = "clone"
	clone.Mirror.Status = v1alpha1.VolumeMirrorStatus{}
	clone.Mirror.Spec.Replicas = 1
	clone.Mirror.Spec.Seed = &v1alpha1.MirrorSeed{Backend: "partition", Size: Size, Volume: source.Mirror.VolumeHandle().String()}
	clone.Mirror.Spec.Partition.Source = &v1alpha1.VolumeSource{Volume: &v1alpha1.VolumeReference{Name: "a"}}
	clone.Expect(t, "Stale")

	target := view.CloneTargetName(clone.Mirror)
	clone.Export(target, "g")
	source.Volume.Facts[target] = view.Facts{Object: clone.Partition(target), Clone: clone.Mirror}
	source.Grant()
	source.Expect(t, "a=Current, g=Syncing, held by pod, Replicated")
	clone.ExpectExported(t, v1alpha1.ReasonCopying, 0)
	return Cloning{Source: source, Clone: clone, Target: target}
}

// Record sets the state of a replica as the source's holder does, and lets the clone follow.
func (c Cloning) Record(name string, state v1alpha1.ReplicaState) {
	c.Source.SetState(name, state)
	c.Clone.Decide()
}
