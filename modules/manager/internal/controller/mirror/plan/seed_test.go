package plan_test

import (
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
)

func TestACopyIsExportedOnlyWithoutItsSeed(t *testing.T) {
	p, _, replica := mirrortest.Seeded(t)
	p.SetState(replica, current)
	p.Expect(t, "s=Removing, a=Current, Replicated")
	p.ExpectExported(t, v1alpha1.ReasonExported, size)
}

func TestACopyFailsWhenItsSeedStaysAway(t *testing.T) {
	p, seed, _ := mirrortest.Seeded(t)
	p.Silence(seed, true)
	p.ExpectExported(t, v1alpha1.ReasonCopying, size/2)
	p.Advance(10 * time.Minute)
	p.ExpectExported(t, v1alpha1.ReasonSourceGone, size/2)
}

func TestACreationDoesNotWaitForANodeThatHasDied(t *testing.T) {
	p := mirrortest.New(current, current)
	p.Mirror.Status.Size = 0
	p.Silence("b", true)
	p.ExpectExported(t, v1alpha1.ReasonStorageNodeSilent, 0)
}

func TestACopyIsNotGivenUpIfItsSeedMayHaveBeenRemoved(t *testing.T) {
	p, seed, _ := mirrortest.Seeded(t)
	p.Partition(seed).Status = v1alpha1.NVMePartitionStatus{State: v1alpha1.PartitionFailed}
	p.ExpectExported(t, v1alpha1.ReasonNoCurrentReplica, size/2)
}
