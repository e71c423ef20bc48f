// Package copies restores snapshots and clones claims, on each backend that has them.
package copies

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestCopies(t *testing.T) {
	hasSnapshots := func(b suite.Backend) bool { return b.Snapshots }
	world.ForEachBackend(t, "e2e-copies",
		world.Scenario{Name: "copies have what their source had, go their own way and outlive it", Fits: hasSnapshots, Run: copies},
		world.Scenario{Name: "a full volume is restored with its own manifest", Fits: hasSnapshots, Run: sameManifest},
		world.Scenario{Name: "a raw volume is filled and then mounted", Fits: world.Block, Run: filledRaw},
		world.Scenario{Name: "a closed file is in the copy", Fits: hasSnapshots, Run: closedFile},
		world.Scenario{Name: "a freeze ends whatever dies", Fits: suite.Thin.Is, Run: freezeEnds},
	)
}

func copies(w *world.World, b suite.Backend) {
	const snapshot = "snapshot"
	t, ctx := w.T, w.T.Context()
	source := w.Create(b, "source", "tcp", "ext4", "64Mi")
	w.Start(world.NodeA, source)
	w.KeepWriting(source)

	t.Log("the pod writes on after the snapshot, which is restored into a larger volume")
	old := w.Write(source)
	w.Snapshot(snapshot, source)
	latest := w.Write(source)
	if latest == old {
		t.Fatal("the file was not changed")
	}
	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "96Mi", From: flow.FromSnapshot(snapshot)}, b.Class("tcp", "ext4")))
	w.Start(world.NodeB, restored)
	w.MustHave(restored, old)
	w.MustHave(source, latest)

	t.Log("a clone of a mounted volume shares nothing with it but blocks")
	clone := w.Bound(w.Request(flow.Claim{Name: "clone", Size: "64Mi", From: flow.FromClaim(source.Claim)}, b.Class("tcp", "ext4")))
	w.Start(world.NodeB, clone)
	w.MustHave(clone, latest)
	own := w.Write(clone)
	w.MustHave(source, latest)
	w.MustHave(clone, own)
	w.MustWriteOn(source)

	t.Log("first the source is deleted, then the snapshot, then one copy of two")
	kept := w.Write(restored)
	if w.Stop(source); b.OnPool {
		w.Must(w.DeleteClaim(ctx, source.Claim))
	} else {
		// The object of a thin volume stays as long as its snapshots.
		_, err := w.RequestDeletion(ctx, source.Claim)
		w.Must(err)
		w.Until("the source is deleted", world.Storage, "ls "+source.Device()+" 2>/dev/null || true", "")
	}
	w.MustHave(restored, kept)
	w.Must(w.DeleteSnapshot(ctx, snapshot))
	w.MustHave(restored, kept)
	w.Remove(clone)
	w.MustHave(restored, kept)
	w.Remove(restored, source)
}
