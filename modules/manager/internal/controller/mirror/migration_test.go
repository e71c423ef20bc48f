package mirror

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (p *plan) partition(name string) *v1alpha1.NVMePartition {
	return p.facts[name].volume.(*v1alpha1.NVMePartition)
}

func (p *plan) expectMigrating(t *testing.T, reason string) {
	t.Helper()
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionMigrating); c == nil || c.Reason != reason {
		t.Fatalf("condition Migrating is %+v, want %s", c, reason)
	}
}

// copying returns a volume with one replica under a pod, which is being copied from a to b for some cause.
func copying(t *testing.T, cause func(*plan)) (p *plan, next string) {
	t.Helper()
	p = given(current)
	p.Spec.Replicas = 1
	p.publish()
	cause(p)
	p.expect(t, "a=Current, Stale, held by pod, Replicated")
	next = p.Status.Replicas[1].Name
	p.export(next, "b")
	p.partition(next).Spec.VolumeManager, p.partition(next).Status.AllocatedCapacity = backend.Of(p.VolumeMirror).VolumeManager, p.GetSize()
	p.grant()
	p.expect(t, "a=Current, b=Syncing, held by pod, Replicated")
	p.expectMigrating(t, v1alpha1.ReasonCopying)
	return p, next
}

func request(p *plan) { p.Spec.Migration = &v1alpha1.Migration{Replica: "a", To: "b"} }

func cramp(p *plan) {
	p.Spec.Partition.Placement.MoveToExpand = true
	p.SetSize(2 * size)
	a := p.partition("a")
	a.SetSize(2 * size)
	a.Status.Conditions = append(a.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionResized, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonGrowthNoSpace})
}

func TestOnlyTheWrongReplicaLeavesWhileTheyDiffer(t *testing.T) {
	for outlier, want := range map[string]string{"": "", "b": "", "a": "Stale, "} {
		p := given(current, current)
		p.Status.Verification = &v1alpha1.Verification{Replicas: []string{"a", "b"}, DifferentBytes: 4096, Outlier: outlier}
		p.publish()
		p.Spec.Migration = &v1alpha1.Migration{Replica: "a"}
		p.expect(t, "a=Current, b=Current, "+want+"held by pod, Replicated")
	}
	p := given(current, current)
	p.Spec.Replicas, p.Status.Verification = 1, &v1alpha1.Verification{Replicas: []string{"a", "b"}, DifferentBytes: 4096}
	p.expect(t, "a=Current, b=Current, Replicated")
}

func TestMigration(t *testing.T) {
	evacuate := func(why string) func(*plan) {
		return func(p *plan) { p.with("a", func(f *facts) { f.evacuated = why }) }
	}
	for name, c := range map[string]struct{ cause, cancel func(*plan) }{
		"requested":  {request, func(p *plan) { p.Spec.Migration = nil }},
		"backend":    {func(p *plan) { p.Spec.Backend = &v1alpha1.MirrorBackend{Name: "lvm"} }, func(p *plan) { p.Spec.Backend = nil }},
		"evacuation": {evacuate("its drive is failing"), evacuate("")},
		"expansion":  {cramp, func(p *plan) { p.SetSize(size) }},
	} {
		t.Run(name+": the source goes after the holder has left it", func(t *testing.T) {
			p, next := copying(t, c.cause)
			p.Status.Replica(next).Set(current, "", p.now)
			if p.expect(t, "a=Current, b=Current, held by pod, Replicated"); !p.Status.Replica("a").Leaving || p.Status.Replica(next).Leaving {
				t.Fatalf("the replicas are %+v", p.Status.Replicas)
			}
			p.Status.Replica("a").Set(stale, "", p.now)
			p.expect(t, "a=Removing, b=Current, held by pod, Replicated")
			if p.expectMigrating(t, v1alpha1.ReasonSettled); p.Status.Size != p.GetSize() {
				t.Errorf("it has %d of %d bytes", p.Status.Size, p.GetSize())
			}
		})
		t.Run(name+": cancelled", func(t *testing.T) {
			p, _ := copying(t, c.cause)
			c.cancel(p)
			p.expect(t, "a=Current, b=Removing, held by pod, Replicated")
			p.expectMigrating(t, v1alpha1.ReasonSettled)
		})
	}
}

func TestTheSourceOfAMigrationStays(t *testing.T) {
	for name, hinder := range map[string]func(p *plan, next string){
		"while the copy is away":    func(p *plan, next string) { p.silence(next, true) },
		"while a snapshot is taken": func(p *plan, _ string) { p.with("a", func(f *facts) { f.beingCopied = true }) },
	} {
		t.Run(name, func(t *testing.T) {
			p, next := copying(t, request)
			p.Status.Replica(next).Set(current, "", p.now)
			p.decide()
			hinder(p, next)
			if p.expect(t, "a=Current, b=Current, held by pod, Replicated"); p.Status.Replica("a").Leaving || p.Status.Replica(next).Leaving {
				t.Errorf("the replicas are %+v", p.Status.Replicas)
			}
		})
	}
}

func TestAnotherDestinationBeginsAgain(t *testing.T) {
	p, _ := copying(t, request)
	p.Spec.Migration.To = "c"
	p.expect(t, "a=Current, b=Removing, Stale, held by pod, Replicated")
	if got := p.newReplica(&p.Status.Replicas[2], "ns").GetAnnotations()[v1alpha1.DestinationAnnotation]; got != "c" {
		t.Errorf("the destination is %q", got)
	}
}

func TestAnExpansionIsRefusedOnlyIfNoDriveHasRoom(t *testing.T) {
	p, next := copying(t, cramp)
	before := meta.IsStatusConditionFalse(p.Status.Conditions, v1alpha1.ConditionResized)
	p.export(next, "")
	p.partition(next).SetConditions([]metav1.Condition{{Type: v1alpha1.ConditionPlaced, Status: metav1.ConditionFalse}})
	p.decide()
	if p.expectMigrating(t, v1alpha1.ReasonNoDestination); before || !meta.IsStatusConditionFalse(p.Status.Conditions, v1alpha1.ConditionResized) {
		t.Errorf("it was refused during the copy: %t; now: %+v", before, p.Status.Conditions)
	}
}

func TestFewerReplicasKeepTheBest(t *testing.T) {
	p := given(current, current, stale)
	p.Spec.Replicas = 1
	p.with("a", func(f *facts) { f.evacuated = "its drive is failing" })
	p.expect(t, "a=Removing, b=Current, c=Removing, Replicated")
}

func TestAMigrationThatWaitsForUnreadableDataSaysSoAndHoldsNoSlot(t *testing.T) {
	p, next := copying(t, request)
	p.Status.Replica(next).Unreadable = &v1alpha1.UnreadableData{Bytes: 512, Ranges: []v1alpha1.ByteRange{{Offset: 8192, Length: 512}}}
	p.decide()
	p.expectMigrating(t, v1alpha1.ReasonUnreadable)
	message, nodes := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionMigrating).Message, rebuildingNodes(p.VolumeMirror)
	if !strings.HasSuffix(message, "512 bytes, the first at offset 8192; see kubectl distort skip-unreadable pvc") || len(nodes) > 0 {
		t.Errorf("it has slots on %v, and says: %s", nodes, message)
	}
}

func TestAnOpenMirrorThatCannotBeConvertedAsksForARestart(t *testing.T) {
	p := given(current, stale)
	p.hasSlot = func(slotRequest) bool { return false }
	p.publish()
	p.hasSlot, p.Status.NeedsRestart = func(slotRequest) bool { return true }, true
	request(p)
	p.expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.expectMigrating(t, v1alpha1.ReasonRestartRequired)
}
