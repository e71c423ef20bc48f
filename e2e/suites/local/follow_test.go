package local

import (
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// besideThePod reports whether a mirror has only the replicas that it should, and one of them on the first storage node.
func besideThePod(m *v1alpha1.VolumeMirror) bool {
	return flow.Replicated(m) && len(m.Status.Replicas) == int(m.Spec.Replicas) && !lacks(storage)(m)
}

func TestReplicatedAndSingleVolumesFollowTheirPods(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, namespace), t.Context()
	b := w.Backends(suite.Partition.Is)[0]
	w.Provide(b)
	w.Must(w.Cordon(ctx, w.DriveOf(storage), true))
	var volumes []*world.Volume
	for _, replicas := range []string{"1", "2"} {
		parameters := class(b, map[string]string{"replicas": replicas, "node-selector": "", "follow-pod-after": "5s"})
		volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: "follows-" + replicas, Size: "32Mi"}, parameters)))
	}
	w.Start(storage, volumes...)
	sums := map[*world.Volume]string{}
	for _, v := range volumes {
		sums[v] = w.Write(v)
		w.KeepWriting(v)
	}
	pair := volumes[1]
	w.Await(pair, "has all its replicas", flow.Replicated)
	if slices.ContainsFunc(pair.Mirror.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Node == storage }) {
		t.Fatalf("a replica has gone to a cordoned drive: %+v", pair.Mirror.Status.Replicas)
	}

	w.Must(w.Cordon(ctx, w.DriveOf(storage), false))
	for _, v := range volumes {
		w.Await(v, "has followed its pod", besideThePod)
		awaitLocalPath(w, v)
		w.MustHave(v, sums[v])
		w.MustHaveEveryWrite(v)
	}
	w.Finish(volumes...)
}
