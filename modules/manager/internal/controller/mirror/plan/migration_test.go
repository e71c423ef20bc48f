package plan_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func refuseExpansionInPlace(p *mirrortest.Fixture) {
	p.Mirror.Spec.Partition.Placement.MoveToExpand = true
	p.Mirror.SetSize(2 * size)
	a := p.Partition("a")
	a.SetSize(2 * size)
	a.Status.Conditions = append(a.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionResized, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonGrowthNoSpace})
}

func TestOnlyTheWrongReplicaLeavesWhileTheyDiffer(t *testing.T) {
	for outlier, want := range map[string]string{"": "", "b": "", "a": "Stale, "} {
		p := mirrortest.New(current, current)
		p.Mirror.Status.Verification = &v1alpha1.Verification{Replicas: []string{"a", "b"}, DifferentBytes: 4096, Outlier: outlier}
		p.Publish()
		p.Mirror.Spec.Migration = &v1alpha1.Migration{Replica: "a"}
		p.Expect(t, "a=Current, b=Current, "+want+"held by pod, Replicated")
	}
	p := mirrortest.New(current, current)
	p.Mirror.Spec.Replicas = 1
	p.Mirror.Status.Verification = &v1alpha1.Verification{Replicas: []string{"a", "b"}, DifferentBytes: 4096}
	p.Expect(t, "a=Current, b=Current, Replicated")
}

func TestMigration(t *testing.T) {
	evacuate := func(why view.Evacuation) func(*mirrortest.Fixture) {
		return func(p *mirrortest.Fixture) { p.With("a", func(f *view.Facts) { f.Evacuation = why }) }
	}
	for name, c := range map[string]struct{ cause, cancel func(*mirrortest.Fixture) }{
		"requested":  {mirrortest.RequestMigration, func(p *mirrortest.Fixture) { p.Mirror.Spec.Migration = nil }},
		"backend":    {func(p *mirrortest.Fixture) { p.Mirror.Spec.Backend = &v1alpha1.MirrorBackend{Name: "lvm"} }, func(p *mirrortest.Fixture) { p.Mirror.Spec.Backend = nil }},
		"evacuation": {evacuate(view.DriveFailing), evacuate(view.NotEvacuated)},
		"expansion":  {refuseExpansionInPlace, func(p *mirrortest.Fixture) { p.Mirror.SetSize(size) }},
	} {
		t.Run(name+": the source goes after the holder has left it", func(t *testing.T) {
			p, next := mirrortest.Migrating(t, c.cause)
			p.SetState(next, current)
			p.Expect(t, "a=Current, b=Current, held by pod, Replicated")
			if !p.Mirror.Status.Replica("a").Leaving || p.Mirror.Status.Replica(next).Leaving {
				t.Fatalf("the replicas are %+v", p.Mirror.Status.Replicas)
			}
			p.SetState("a", stale)
			p.Expect(t, "a=Removing, b=Current, held by pod, Replicated")
			p.ExpectMigrating(t, v1alpha1.ReasonSettled)
			if p.Mirror.Status.Size != p.Mirror.GetSize() {
				t.Errorf("it has %d of %d bytes", p.Mirror.Status.Size, p.Mirror.GetSize())
			}
		})
		t.Run(name+": cancelled", func(t *testing.T) {
			p, _ := mirrortest.Migrating(t, c.cause)
			c.cancel(p)
			p.Expect(t, "a=Current, b=Removing, held by pod, Replicated")
			p.ExpectMigrating(t, v1alpha1.ReasonSettled)
		})
	}
}

func TestTheSourceOfAMigrationStays(t *testing.T) {
	for name, hinder := range map[string]func(p *mirrortest.Fixture, next string){
		"while the copy is away":    func(p *mirrortest.Fixture, next string) { p.Silence(next, true) },
		"while a snapshot is taken": func(p *mirrortest.Fixture, _ string) { p.With("a", func(f *view.Facts) { f.BeingCopied = true }) },
	} {
		t.Run(name, func(t *testing.T) {
			p, next := mirrortest.Migrating(t, mirrortest.RequestMigration)
			p.SetState(next, current)
			p.Decide()
			hinder(p, next)
			p.Expect(t, "a=Current, b=Current, held by pod, Replicated")
			if p.Mirror.Status.Replica("a").Leaving || p.Mirror.Status.Replica(next).Leaving {
				t.Errorf("the replicas are %+v", p.Mirror.Status.Replicas)
			}
		})
	}
}

func TestAnotherDestinationBeginsAgain(t *testing.T) {
	p, _ := mirrortest.Migrating(t, mirrortest.RequestMigration)
	p.Mirror.Spec.Migration.To = "c"
	p.Expect(t, "a=Current, b=Removing, Stale, held by pod, Replicated")
	if got := p.NewReplica(p.Mirror.Status.Replicas[2].Name).GetAnnotations()[v1alpha1.DestinationAnnotation]; got != "c" {
		t.Errorf("the destination is %q", got)
	}
}

func TestAnExpansionIsRefusedOnlyIfNoDriveHasRoom(t *testing.T) {
	p, next := mirrortest.Migrating(t, refuseExpansionInPlace)
	before := meta.IsStatusConditionFalse(p.Mirror.Status.Conditions, v1alpha1.ConditionResized)
	p.Export(next, "")
	p.Partition(next).SetConditions([]metav1.Condition{{Type: v1alpha1.ConditionPlaced, Status: metav1.ConditionFalse}})
	p.Decide()
	p.ExpectMigrating(t, v1alpha1.ReasonNoDestination)
	if before || !meta.IsStatusConditionFalse(p.Mirror.Status.Conditions, v1alpha1.ConditionResized) {
		t.Errorf("it was refused during the copy: %t; now: %+v", before, p.Mirror.Status.Conditions)
	}
}

func TestFewerReplicasKeepTheBest(t *testing.T) {
	p := mirrortest.New(current, current, stale)
	p.Mirror.Spec.Replicas = 1
	p.With("a", func(f *view.Facts) { f.Evacuation = view.DriveFailing })
	p.Expect(t, "a=Removing, b=Current, c=Removing, Replicated")
}

func TestAMigrationThatWaitsForUnreadableDataSaysSoAndHoldsNoSlot(t *testing.T) {
	p, next := mirrortest.Migrating(t, mirrortest.RequestMigration)
	p.Mirror.Status.Replica(next).Unreadable = &v1alpha1.UnreadableData{Bytes: 512, Ranges: []v1alpha1.ByteRange{{Offset: 8192, Length: 512}}}
	p.Decide()
	p.ExpectMigrating(t, v1alpha1.ReasonUnreadable)
	message := meta.FindStatusCondition(p.Mirror.Status.Conditions, v1alpha1.ConditionMigrating).Message
	nodes := view.RebuildingNodes(p.Mirror)
	if !strings.HasSuffix(message, "512 bytes, the first at offset 8192; see kubectl distort skip-unreadable pvc") || len(nodes) > 0 {
		t.Errorf("it has slots on %v, and says: %s", nodes, message)
	}
}

func TestAnOpenMirrorThatCannotBeConvertedAsksForARestart(t *testing.T) {
	p := mirrortest.New(current, stale)
	p.Cluster.HasSlot = mirrortest.NoSlot
	p.Publish()
	p.Cluster.HasSlot = mirrortest.AnySlot
	p.Mirror.Status.NeedsRestart = true
	mirrortest.RequestMigration(p)
	p.Expect(t, "a=Current, b=Stale, held by pod, Degraded")
	p.ExpectMigrating(t, v1alpha1.ReasonRestartRequired)
}
