package plan_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
)

func TestTheSizeFollowsOnlyAnExpansionThatTheObjectsHaveMissed(t *testing.T) {
	for asked, want := range map[int64]int64{size: 2 * size, 2 * size: size} {
		p := mirrortest.New(current, stale)
		p.Partition("a").Spec.Size = asked
		p.Partition("a").Status.AllocatedCapacity = 2 * size
		p.ExpectExported(t, v1alpha1.ReasonExported, want)
	}
}

func TestAFormatRecordFromTheUIDOfAReplicaIsRepaired(t *testing.T) {
	p := mirrortest.New(current, current)
	p.Partition("a").Status.Filesystem = &v1alpha1.FilesystemStatus{Type: v1alpha1.Ext4, UUID: identity.FilesystemUUID("uid-a"), FormattedAt: &metav1.Time{Time: mirrortest.Start}}
	p.Decide()
	repairsReplica := func(c objects.Change) bool { return c.Action == objects.PatchStatus && c.Object.GetName() == "a" }
	if p.Mirror.Status.Filesystem.UUID != v1alpha1.AnyFilesystemUUID || !slices.ContainsFunc(p.Changes(), repairsReplica) {
		t.Errorf("the volume has the record %+v", p.Mirror.Status.Filesystem)
	}
}
