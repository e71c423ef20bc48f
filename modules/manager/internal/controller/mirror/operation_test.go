package mirror

import (
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// next decides, and returns the operations of that decision.
func (p *plan) next() operations {
	base := p.DeepCopy()
	p.decide()
	return operations{p, base}
}

func wantPhase(t *testing.T, what string, got telemetry.Work, of *plan, phase tracing.Phase) {
	t.Helper()
	if got.Object.GetName() != of.Name || got.Phase != phase || got.Late {
		t.Errorf("%s is in phase %q of %s (late: %t), want %q of %s", what, got.Phase, got.Object.GetName(), got.Late, phase, of.Name)
	}
}

func TestTheCopyOfASeedBelongsToTheProvisioning(t *testing.T) {
	p, seed, replica := seeded(t)
	wantPhase(t, "the attachment", p.next().ofAttach(p.Status.Replica(replica)), p, tracing.Begin)
	p.Status.Replica(replica).Set(current, "", p.now)
	o := p.next()
	wantPhase(t, "the end of the attachment", o.ofDetach(p.Status.Replica(seed)), p, tracing.Begin)
	wantPhase(t, "the removal of the seed", o.ofReplica(p.Status.Replica(seed)), p, tracing.Begin)
}

func TestTheCopyOfAGuestBelongsToTheProvisioningOfItsClone(t *testing.T) {
	c := beginClone(t)
	o := c.source.next()
	wantPhase(t, "the guest's attachment", o.ofAttach(c.source.Status.Replica(c.guest)), c.clone, tracing.Begin)
	wantPhase(t, "the pod's attachment", o.ofAttach(c.source.Status.Replica("a")), c.source, tracing.Attach("holder"))
	c.source.Status.Holder.Published = false
	wantPhase(t, "the source's attachment without a pod", o.ofAttach(c.source.Status.Replica("a")), c.clone, tracing.Begin)
}

func TestTheSecondReplicaOfARestoreIsRebuiltInOneTrace(t *testing.T) {
	p := given(current, stale)
	p.Status.Size = 0
	o := p.next()
	wantPhase(t, "the attachment", o.ofAttach(p.Status.Replica("b")), p, phaseOf(degradation(p.VolumeMirror)))
}

func TestAReplacementBelongsToTheRebuildUntilTheOldReplicaIsRemoved(t *testing.T) {
	p := given(current, current)
	p.silence("b", true)
	p.decide()
	phase := phaseOf(degradation(p.VolumeMirror))
	p.now = p.now.Add(time.Hour)
	o := p.next()
	name := p.Status.Replicas[2].Name
	wantPhase(t, "the replacement", o.ofReplica(p.Status.Replica(name)), p, phase)
	p.export(name, "c")
	p.grant()
	p.Status.Replica(name).Set(current, "", p.now)
	o = p.next()
	wantPhase(t, "the removal", o.ofReplica(p.Status.Replica("b")), p, phase)
	wantPhase(t, "the end of the holder", o.ofDetach(p.Status.Replica("a")), p, phase)

	p.silence("a", true)
	if again := p.next().ofReplica(p.Status.Replica("a")); again.Phase == phase {
		t.Errorf("the next loss is in phase %q too", phase)
	}
}

func TestRebuildsThatKeepFailingLeaveTheTrace(t *testing.T) {
	p := given(current, stale)
	o, r := p.next(), p.Status.Replica("b")
	r.FailedRebuilds = maxTracedRebuilds
	wantPhase(t, "the last attempt that shares it", o.ofAttach(r), p, phaseOf(degradation(p.VolumeMirror)))
	if r.FailedRebuilds++; !o.ofAttach(r).Late {
		t.Error("the trace grows for ever")
	}
}

func TestARemovalThatIsTriedAgainStaysInTheTraceOfItsMigration(t *testing.T) {
	p, next := copying(t, request)
	phase := phaseOf(migration(p.VolumeMirror))
	p.Status.Replica(next).Set(current, "", p.now)
	p.decide()
	p.Status.Replica("a").Set(stale, "", p.now)

	var unfinished unfinishedDecisions
	unfinished.begin(p.next().base)
	p.expectMigrating(t, v1alpha1.ReasonSettled)
	again := operations{p, unfinished.begin(p.next().base)}
	wantPhase(t, "the second attempt", again.ofReplica(p.Status.Replica("a")), p, phase)

	unfinished.finish(p.Name)
	later := operations{p, unfinished.begin(p.next().base)}
	if got := later.ofReplica(p.Status.Replica(next)); got.Phase == phase {
		t.Errorf("later work is in phase %q too", phase)
	}
}
