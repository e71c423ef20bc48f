package mirror

import (
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

const (
	current = v1alpha1.ReplicaCurrent
	stale   = v1alpha1.ReplicaStale
)

// nextOperations decides, and returns the operations of that decision.
func nextOperations(p *mirrortest.Fixture) operations {
	before := p.Mirror.DeepCopy()
	p.Decide()
	return operations{p.Volume, before}
}

func wantPhase(t *testing.T, what string, got telemetry.Work, of *mirrortest.Fixture, phase tracing.Phase) {
	t.Helper()
	if got.Object.GetName() != of.Mirror.Name || got.Phase != phase || got.Late {
		t.Errorf("%s is in phase %q of %s (late: %t), want %q of %s", what, got.Phase, got.Object.GetName(), got.Late, phase, of.Mirror.Name)
	}
}

func TestTheCopyOfASeedBelongsToTheProvisioning(t *testing.T) {
	p, seed, replica := mirrortest.Seeded(t)
	wantPhase(t, "the attachment", nextOperations(p).ofAttach(p.Replica(replica)), p, tracing.Begin)
	p.SetState(replica, current)
	o := nextOperations(p)
	wantPhase(t, "the end of the attachment", o.ofDetach(p.Replica(seed)), p, tracing.Begin)
	wantPhase(t, "the removal of the seed", o.ofReplica(p.Replica(seed)), p, tracing.Begin)
}

func TestTheCopyOfACloneTargetBelongsToTheProvisioningOfItsClone(t *testing.T) {
	c := mirrortest.BeginClone(t)
	o := nextOperations(c.Source)
	wantPhase(t, "the clone target's attachment", o.ofAttach(c.Source.Replica(c.Target)), c.Clone, tracing.Begin)
	wantPhase(t, "the pod's attachment", o.ofAttach(c.Source.Replica("a")), c.Source, tracing.Attach("holder"))
	c.Source.Mirror.Status.Holder.Published = false
	wantPhase(t, "the source's attachment without a pod", o.ofAttach(c.Source.Replica("a")), c.Clone, tracing.Begin)
}

func TestTheSecondReplicaOfARestoreIsRebuiltInOneTrace(t *testing.T) {
	p := mirrortest.New(current, stale)
	p.Mirror.Status.Size = 0
	o := nextOperations(p)
	wantPhase(t, "the attachment", o.ofAttach(p.Replica("b")), p, phaseOf(degradation(p.Mirror)))
}

func TestAReplacementBelongsToTheRebuildUntilTheOldReplicaIsRemoved(t *testing.T) {
	p := mirrortest.New(current, current)
	p.Silence("b", true)
	p.Decide()
	phase := phaseOf(degradation(p.Mirror))
	p.Advance(time.Hour)
	o := nextOperations(p)
	name := p.Mirror.Status.Replicas[2].Name
	wantPhase(t, "the replacement", o.ofReplica(p.Replica(name)), p, phase)
	p.Export(name, "c")
	p.Grant()
	p.SetState(name, current)
	o = nextOperations(p)
	wantPhase(t, "the removal", o.ofReplica(p.Replica("b")), p, phase)
	wantPhase(t, "the end of the holder", o.ofDetach(p.Replica("a")), p, phase)

	p.Silence("a", true)
	if again := nextOperations(p).ofReplica(p.Replica("a")); again.Phase == phase {
		t.Errorf("the next loss is in phase %q too", phase)
	}
}

func TestRebuildsThatKeepFailingLeaveTheTrace(t *testing.T) {
	p := mirrortest.New(current, stale)
	o := nextOperations(p)
	r := p.Replica("b")
	r.Status.FailedRebuilds = maxTracedRebuilds
	wantPhase(t, "the last attempt that shares it", o.ofAttach(r), p, phaseOf(degradation(p.Mirror)))
	r.Status.FailedRebuilds++
	if !o.ofAttach(r).Late {
		t.Error("the trace grows for ever")
	}
}

func TestARemovalThatIsTriedAgainStaysInTheTraceOfItsMigration(t *testing.T) {
	p, next := mirrortest.Migrating(t, mirrortest.RequestMigration)
	phase := phaseOf(migration(p.Mirror))
	p.SetState(next, current)
	p.Decide()
	p.SetState("a", stale)

	var unfinished unfinishedDecisions
	unfinished.begin(nextOperations(p).before)
	p.ExpectMigrating(t, v1alpha1.ReasonSettled)
	again := operations{p.Volume, unfinished.begin(nextOperations(p).before)}
	wantPhase(t, "the second attempt", again.ofReplica(p.Replica("a")), p, phase)

	unfinished.finish(p.Mirror.Name)
	later := operations{p.Volume, unfinished.begin(nextOperations(p).before)}
	if got := later.ofReplica(p.Replica(next)); got.Phase == phase {
		t.Errorf("later work is in phase %q too", phase)
	}
}
