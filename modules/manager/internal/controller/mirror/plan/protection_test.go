package plan_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
)

func TestARestoredVolumeIsProtectedBeforeAReplicaIsChosen(t *testing.T) {
	f := mirrortest.New(v1alpha1.ReplicaStale, v1alpha1.ReplicaStale)
	f.Mirror.Status.Size = 0
	f.Mirror.Annotations = map[string]string{v1alpha1.HandleAnnotation: f.Mirror.VolumeHandle().String(), v1alpha1.DeletionProtectionAnnotation: "true"}
	f.Mirror.UID = "00000000-0000-4000-8000-000000000002"
	f.Mirror.Finalizers = []string{v1alpha1.SliceFinalizer}
	f.Mirror.DeletionTimestamp = &metav1.Time{Time: mirrortest.Start}
	f.Expect(t, "a=Stale, b=Stale, NoCurrentReplica")
}

func TestNoReplicaIsGivenUpForAnExpansionThatAnotherOneDelays(t *testing.T) {
	f := mirrortest.New(v1alpha1.ReplicaCurrent, v1alpha1.ReplicaCurrent, v1alpha1.ReplicaCurrent)
	f.Mirror.Spec.Replicas = 3
	f.Mirror.SetSize(2 * mirrortest.Size)
	f.Silence("a", true)
	f.Partition("b").Status.AllocatedCapacity = 2 * mirrortest.Size
	f.Expect(t, "a=Current, b=Current, c=Current, Degraded")
	f.Partition("c").Status.AllocatedCapacity = 2 * mirrortest.Size
	f.Expect(t, "a=Stale, b=Current, c=Current, Degraded")
}
