package objects_test

import (
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
)

// recordedSectors returns the sector size that the changes give the mirror, or "".
func recordedSectors(f *mirrortest.Fixture) string {
	for _, change := range f.Changes() {
		if m, isMirror := change.Object.(*v1alpha1.VolumeMirror); isMirror {
			return m.Annotations[v1alpha1.BlockSizeAnnotation]
		}
	}
	return ""
}

func TestTheSectorSizeIsRecordedOnce(t *testing.T) {
	f := mirrortest.New(v1alpha1.ReplicaCurrent, v1alpha1.ReplicaStale)
	f.Partition("a").Status.LogicalBlockSize = 512
	f.Partition("b").Status.LogicalBlockSize = 512
	if got := recordedSectors(f); got != "" {
		t.Errorf("small sectors are recorded as %q", got)
	}
	f.Partition("b").Status.LogicalBlockSize = 4096
	if got := recordedSectors(f); got != "4096" {
		t.Errorf("with a stale replica on a 4Kn drive, %q is recorded", got)
	}

	f.Mirror.Annotations = map[string]string{v1alpha1.BlockSizeAnnotation: "4096"}
	f.Partition("b").Status.LogicalBlockSize = 512
	if got := recordedSectors(f); got != "" {
		t.Errorf("after the 4Kn drive has gone, %q is recorded", got)
	}
	if got := f.NewReplica("c").GetAnnotations()[v1alpha1.BlockSizeAnnotation]; got != "4096" {
		t.Errorf("a new replica is placed for sectors of %q bytes", got)
	}
}

func TestACloneGetsTheSectorSizeOfItsSource(t *testing.T) {
	c := mirrortest.BeginClone(t)
	c.Source.Mirror.Annotations = map[string]string{v1alpha1.BlockSizeAnnotation: "4096"}
	if got := recordedSectors(c.Clone); got != "4096" {
		t.Errorf("%q is recorded", got)
	}
}

func TestANewReplicaDoesNotDecideTheSectorSizeOfAVolumeThatReportsNone(t *testing.T) {
	f := mirrortest.New(v1alpha1.ReplicaCurrent, v1alpha1.ReplicaStale)
	f.Partition("b").Status.LogicalBlockSize = 4096
	if got := recordedSectors(f); got != "" {
		t.Errorf("%q is recorded", got)
	}
}
