package mirror

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// cloning is a source under a pod, and its clone, whose first replica is on node g.
type cloning struct {
	source, clone *plan
	guest         string
}

// beginClone leaves the guest Syncing.
func beginClone(t *testing.T) cloning {
	c := cloning{source: given(current), clone: given()}
	c.source.Spec.Replicas, c.source.Status.Filesystem = 1, &v1alpha1.FilesystemStatus{UUID: "of the source", FormattedAt: &metav1.Time{Time: start}}
	c.source.facts["a"].volume.SetFilesystemStatus(c.source.Status.Filesystem)
	c.source.publish()
	c.clone.Name, c.clone.Status, c.clone.source = "clone", v1alpha1.VolumeMirrorStatus{}, c.source
	c.clone.Spec.Replicas, c.clone.Spec.Seed = 1, &v1alpha1.MirrorSeed{Backend: "partition", Size: size, Volume: c.source.VolumeHandle().String()}
	c.clone.Spec.Partition.Source = &v1alpha1.VolumeSource{Volume: &v1alpha1.VolumeReference{Name: "a"}}
	c.clone.expect(t, "Stale")
	c.guest = guestName(c.clone.VolumeMirror)
	c.clone.export(c.guest, "g")
	c.source.facts[c.guest] = facts{volume: c.clone.facts[c.guest].volume, clone: c.clone.VolumeMirror}
	c.source.grant()
	c.source.expect(t, "a=Current, g=Syncing, held by pod, Replicated")
	c.clone.expectExported(t, v1alpha1.ReasonCopying, 0)
	return c
}

// record is what the source's holder does.
func (c cloning) record(name string, state v1alpha1.ReplicaState) {
	c.source.Status.Replica(name).Set(state, "", start)
	c.clone.decide()
}

func TestACloneIsExportedWhenItsReplicaHasLeftTheSource(t *testing.T) {
	c := beginClone(t)
	c.record(c.guest, current)
	if c.source.decide(); !c.source.Status.Replica(c.guest).Leaving {
		t.Fatal("the holder is not asked to give the guest up")
	}
	c.record(c.guest, stale)
	c.source.expect(t, "a=Current, g=Removing, held by pod, Replicated")
	c.clone.expectExported(t, v1alpha1.ReasonCopying, 0)
	c.source.with(c.guest, func(f *facts) { f.attachment = nil })
	if n := len(c.source.effects("ns")); n > 0 {
		t.Errorf("the source changes %d objects", n)
	}
	c.source.expect(t, "a=Current, held by pod, Replicated")
	if c.clone.expectExported(t, v1alpha1.ReasonExported, size); c.clone.Status.Filesystem.UUID != "of the source" {
		t.Errorf("the clone has the format record %+v", c.clone.Status.Filesystem)
	}
}

func TestTheLastCurrentReplicaOfASourceOutlivesItsClone(t *testing.T) {
	c := beginClone(t)
	c.record(c.guest, current)
	c.record("a", stale)
	c.clone.DeletionTimestamp = &metav1.Time{Time: start}
	if c.clone.expect(t, "g=Removing"); len(c.clone.effects("ns")) > 0 {
		t.Fatal("the clone deletes the guest")
	}
	c.source.grant()
	c.source.expect(t, "a=Syncing, g=Current, held by pod, Replicated")
}

func TestTheReplicasOfTheSourceAreRebuiltFirst(t *testing.T) {
	c := beginClone(t)
	c.source.Spec.Replicas = 2
	c.source.decide()
	c.source.export(c.source.Status.Replicas[2].Name, "b")
	c.source.grant()
	c.source.expect(t, "a=Current, g=Stale, b=Syncing, held by pod, Rebuilding")
}

func TestACloneWaitsForTheFormatOfItsSource(t *testing.T) {
	c := beginClone(t)
	c.source.Spec.Partition.Filesystem, c.source.Status.Filesystem.FormattedAt = "ext4", nil
	c.record(c.guest, current)
	c.clone.expect(t, "g=Stale")
	c.source.Status.Filesystem.FormattedAt = &metav1.Time{Time: start}
	c.clone.expect(t, "g=Current")
}

func TestACloneFailsIfItsSourceOutgrowsIt(t *testing.T) {
	c := beginClone(t)
	c.source.Status.Size *= 2
	c.clone.expectExported(t, v1alpha1.ReasonSourceGone, 0)
	c.source.expect(t, "a=Current, g=Removing, held by pod, Degraded")
}

func TestACloneIsNotCopiedAgainAfterARestoreOfEtcd(t *testing.T) {
	c := beginClone(t)
	v1alpha1.SetTimeIn(c.clone.facts[c.guest].volume, v1alpha1.RolledBackAnnotation, start)
	c.source.expect(t, "a=Current, g=Removing, held by pod, Replicated")
	c.clone.expectExported(t, v1alpha1.ReasonNoCurrentReplica, size)
}

func TestTheEndOfTheSourcesAttachmentConcernsTheClone(t *testing.T) {
	c, scheme := beginClone(t), runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	r := &Reconciler{Client: fake.NewClientBuilder().WithScheme(scheme).WithIndex(&v1alpha1.VolumeMirror{}, byRelative, relatives).WithObjects(c.clone.VolumeMirror).Build()}
	a := c.source.facts[c.guest].attachment
	a.DeletionTimestamp = &metav1.Time{Time: start}
	if got := r.concerned(t.Context(), a); !slices.Contains(got, requestFor(c.clone.Name)) {
		t.Errorf("only %v are reconciled", got)
	}
}
