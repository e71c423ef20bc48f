package plan_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestACloneIsExportedWhenItsReplicaHasLeftTheSource(t *testing.T) {
	c := mirrortest.BeginClone(t)
	c.Record(c.Target, current)
	c.Source.Decide()
	if !c.Source.Mirror.Status.Replica(c.Target).Leaving {
		t.Fatal("the holder is not asked to give the clone target up")
	}
	c.Record(c.Target, stale)
	c.Source.Expect(t, "a=Current, g=Removing, held by pod, Replicated")
	c.Clone.ExpectExported(t, v1alpha1.ReasonCopying, 0)
	c.Source.With(c.Target, func(f *view.Facts) { f.Attachment = nil })
	if n := len(c.Source.Changes()); n > 0 {
		t.Errorf("the source changes %d objects", n)
	}
	c.Source.Expect(t, "a=Current, held by pod, Replicated")
	c.Clone.ExpectExported(t, v1alpha1.ReasonExported, size)
	if c.Clone.Mirror.Status.Filesystem.UUID != "of the source" {
		t.Errorf("the clone has the format record %+v", c.Clone.Mirror.Status.Filesystem)
	}
}

func TestTheLastCurrentReplicaOfASourceOutlivesItsClone(t *testing.T) {
	c := mirrortest.BeginClone(t)
	c.Record(c.Target, current)
	c.Record("a", stale)
	c.Clone.Mirror.DeletionTimestamp = &metav1.Time{Time: mirrortest.Start}
	c.Clone.Expect(t, "g=Removing")
	if len(c.Clone.Changes()) > 0 {
		t.Fatal("the clone deletes the clone target")
	}
	c.Source.Grant()
	c.Source.Expect(t, "a=Syncing, g=Current, held by pod, Replicated")
}

func TestTheReplicasOfTheSourceAreRebuiltFirst(t *testing.T) {
	c := mirrortest.BeginClone(t)
	c.Source.Mirror.Spec.Replicas = 2
	c.Source.Decide()
	c.Source.Export(c.Source.Mirror.Status.Replicas[2].Name, "b")
	c.Source.Grant()
	c.Source.Expect(t, "a=Current, g=Stale, b=Syncing, held by pod, Rebuilding")
}

func TestACloneWaitsForTheFormatOfItsSource(t *testing.T) {
	c := mirrortest.BeginClone(t)
	c.Source.Mirror.Spec.Partition.Filesystem = "ext4"
	c.Source.Mirror.Status.Filesystem.FormattedAt = nil
	c.Record(c.Target, current)
	c.Clone.Expect(t, "g=Stale")
	c.Source.Mirror.Status.Filesystem.FormattedAt = &metav1.Time{Time: mirrortest.Start}
	c.Clone.Expect(t, "g=Current")
}

func TestACloneFailsIfItsSourceOutgrowsIt(t *testing.T) {
	c := mirrortest.BeginClone(t)
	c.Source.Mirror.Status.Size *= 2
	c.Clone.ExpectExported(t, v1alpha1.ReasonSourceGone, 0)
	c.Source.Expect(t, "a=Current, g=Removing, held by pod, Degraded")
}

func TestACloneIsNotCopiedAgainAfterARestoreOfEtcd(t *testing.T) {
	c := mirrortest.BeginClone(t)
	v1alpha1.SetTimeIn(c.Clone.Volume.Facts[c.Target].Object, v1alpha1.RolledBackAnnotation, mirrortest.Start)
	c.Source.Expect(t, "a=Current, g=Removing, held by pod, Replicated")
	c.Clone.ExpectExported(t, v1alpha1.ReasonNoCurrentReplica, size)
}
