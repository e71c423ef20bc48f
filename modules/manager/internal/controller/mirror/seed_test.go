package mirror

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// seeded returns the plan of a partition that is copied from a smaller snapshot on node s to node a.
func seeded(t *testing.T) (p *plan, seed, replica string) {
	p = given()
	p.Status, p.Spec.Replicas, p.Spec.Seed = v1alpha1.VolumeMirrorStatus{}, 1, &v1alpha1.MirrorSeed{Backend: "zfs", Size: size / 2}
	p.Spec.Partition.Source = &v1alpha1.VolumeSource{Snapshot: &v1alpha1.SnapshotReference{Name: "s"}}
	p.expect(t, "Current")
	first := p.newReplica(&p.Status.Replicas[0], "ns")
	if !model.IsSeed(first) || backend.Of(first).Name != backend.ZFS || !model.StorageOf(first).Thin || first.GetSize() != size/2 || first.GetSource().Snapshot == nil {
		t.Fatalf("the seed is %+v", first)
	}
	p.export(first.GetName(), "s")
	p.expect(t, "s=Current, Stale")
	p.export(p.Status.Replicas[1].Name, "a")
	p.grant()
	p.expect(t, "s=Current, a=Syncing, held by s")
	p.expectExported(t, v1alpha1.ReasonCopying, size/2)
	return p, first.GetName(), p.Status.Replicas[1].Name
}

func (p *plan) expectExported(t *testing.T, reason string, bytes int64) {
	t.Helper()
	p.decide()
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionExported); c.Reason != reason || p.Status.Size != bytes {
		t.Fatalf("it has %d bytes and %+v; want %d and %s", p.Status.Size, c, bytes, reason)
	}
}

func TestACopyIsExportedOnlyWithoutItsSeed(t *testing.T) {
	p, _, replica := seeded(t)
	p.Status.Replica(replica).Set(current, "", p.now)
	p.expect(t, "s=Removing, a=Current, Replicated")
	p.expectExported(t, v1alpha1.ReasonExported, size)
}

func TestACopyFailsWhenItsSeedStaysAway(t *testing.T) {
	p, seed, _ := seeded(t)
	p.silence(seed, true)
	p.expectExported(t, v1alpha1.ReasonCopying, size/2)
	p.now = p.now.Add(10 * time.Minute)
	p.expectExported(t, v1alpha1.ReasonSourceGone, size/2)
}

func TestACreationDoesNotWaitForANodeThatHasDied(t *testing.T) {
	p := given(current, current)
	p.Status.Size = 0
	p.silence("b", true)
	p.expectExported(t, v1alpha1.ReasonStorageNodeSilent, 0)
}

func TestACopyIsNotGivenUpIfItsSeedMayHaveBeenRemoved(t *testing.T) {
	p, seed, _ := seeded(t)
	p.partition(seed).Status = v1alpha1.NVMePartitionStatus{State: v1alpha1.PartitionFailed}
	p.expectExported(t, v1alpha1.ReasonNoCurrentReplica, size/2)
}
