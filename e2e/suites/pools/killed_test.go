package pools

import (
	"context"
	"slices"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// killAtChange kills the agent when ZFS next writes a change into a pool's history, and
// prints which that was.
const killAtChange = `zpool events -c >/dev/null
coproc { exec zpool events -fHv 2>/dev/null; }
while read -r key _ value; do
	if [ "$key" = history_internal_name ] && pkill -9 -x distort-agent; then echo -n "$value"; kill $!; exit; fi
done <&"$COPROC"
exit 1`

// killAgents lets no agent outlive a change of the pool until stop, which tells at which they died.
func (w *world) killAgents(t *testing.T) (stop func() []string) {
	ctx, cancel := context.WithCancel(t.Context())
	var changes []string
	var killer sync.WaitGroup
	killer.Go(func() {
		for ctx.Err() == nil {
			change, err := w.storage.Output(ctx, "bash", "-ec", killAtChange)
			if err == nil {
				changes = append(changes, change)
				// Kubelet would wait longer each time before it starts the same pod's again.
				err = w.Client().DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(install.Namespace), client.MatchingLabels{"app.kubernetes.io/component": "agent"})
			}
			if err != nil && ctx.Err() == nil {
				t.Error(err)
				return
			}
		}
	})
	return func() []string { cancel(); killer.Wait(); return changes }
}

func killed(t *testing.T, w *world) {
	const origin, dataset = "origin", "dataset"
	ctx, stop := t.Context(), w.killAgents(t)
	defer stop()
	w.provision(t, flow.Claim{Name: origin, Size: "64Mi"})
	w.start(t, origin, first)
	sum := w.write(t, origin)
	suite.Must(t, w.GrowClaim(ctx, origin, "96Mi"))
	suite.Must(t, w.DeletePod(ctx, origin))
	w.provision(t, flow.Claim{Name: clone, Size: "96Mi", From: flow.FromClaim(origin)})
	suite.Must(t, w.CreateClass(ctx, flow.Class{Name: nfsClass, Parameters: map[string]string{"target-backend": "zfs", "transport": "nfs"}}))
	w.provision(t, flow.Claim{Name: dataset, Class: nfsClass, Size: "64Mi"})

	remove := func(claim string) {
		gone, err := w.RequestDeletion(ctx, claim)
		suite.Must(t, err)
		suite.Must(t, gone(ctx))
	}
	remove(dataset)
	remove(origin)
	w.start(t, clone, second)
	w.mustHave(t, clone, second, sum)
	suite.Must(t, w.DeletePod(ctx, clone))
	remove(clone)

	changes := stop()
	t.Logf("agents died at %v", changes)
	if len(changes) < 7 {
		t.Error("want a death at least for the growth, and for making and deleting each volume")
	}
	// After these the agent has more to do on the pool: a clone and a deletion are half done.
	for _, change := range []string{`"clone"`, `"promote"`} {
		if !slices.Contains(changes, change) {
			t.Errorf("no agent died at %s", change)
		}
	}
	suite.Must(t, w.DeleteClass(ctx, nfsClass))
	w.sh(t, w.node, `zfs destroy "$1"`, pool+"/distort/fs")
	w.mustHold(t)
}
