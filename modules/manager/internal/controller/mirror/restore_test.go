package mirror

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestTheSizeFollowsOnlyAnExpansionThatTheObjectsHaveMissed(t *testing.T) {
	for asked, want := range map[int64]int64{size: 2 * size, 2 * size: size} {
		p := given(current, stale)
		p.partition("a").Spec.Size, p.partition("a").Status.AllocatedCapacity = asked, 2*size
		p.expectExported(t, v1alpha1.ReasonExported, want)
	}
}

func TestAFormatRecordFromTheUIDOfAReplicaIsRepaired(t *testing.T) {
	p := given(current, current)
	p.partition("a").Status.Filesystem = &v1alpha1.FilesystemStatus{Type: v1alpha1.Ext4, UUID: identity.FilesystemUUID("uid-a"), FormattedAt: &metav1.Time{Time: start}}
	if p.decide(); p.Status.Filesystem.UUID != v1alpha1.AnyFilesystemUUID || !p.lacksFormat(p.partition("a")) {
		t.Errorf("the volume has the record %+v", p.Status.Filesystem)
	}
}

func TestARestoredSnapshotHoldsNoRebuildBack(t *testing.T) {
	s := &v1alpha1.Snapshot{ObjectMeta: metav1.ObjectMeta{Name: "s", UID: "00000000-0000-4000-8000-000000000001"}}
	if v1alpha1.SetHandle(s, v1alpha1.HandleOf(s)); awaitedSource(s) == nil {
		t.Error("a new snapshot does not wait for its source")
	}
	if s.UID = "00000000-0000-4000-8000-000000000002"; awaitedSource(s) != nil {
		t.Error("a restored snapshot waits for its source")
	}
}
