package replication

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestSnapshotSurvivesANode(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-replicated-copies")
	b := w.Backends(func(b suite.Backend) bool { return b.Block && b.Snapshots })[0]
	w.Provide(b)
	w.EnableSnapshots()
	ctx, anywhere := t.Context(), class(b, map[string]string{"node-selector": ""})
	source := create(w, "source", anywhere)
	w.Start(world.NodeA, source)
	then := w.Write(source)
	w.Snapshot("then", source)
	now := w.Write(source)

	lost := source.Mirror.Status.Replicas[0].Node
	w.Must(w.Lab.PowerOff(ctx, lost))
	w.Await(source, "misses a replica", func(m *v1alpha1.VolumeMirror) bool { return on(m, lost).AwaySince != nil })
	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot("then")}, anywhere))
	clone := w.Bound(w.Request(flow.Claim{Name: "clone", Size: "48Mi", From: flow.FromClaim(source.Claim)}, anywhere))
	w.Start(world.NodeB, restored, clone)
	w.MustHave(restored, then)
	w.MustHave(clone, now)
	w.PowerOn(lost)
	w.MustHeal(source, restored, clone)
	w.Must(w.DeleteSnapshot(ctx, "then"))
	w.Finish(source, restored, clone)
}
