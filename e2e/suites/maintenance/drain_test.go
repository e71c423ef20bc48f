package maintenance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// drain runs kubectl drain. Its result comes on the channel.
func drain(w *world.World, node string) <-chan error {
	done := make(chan error, 1)
	go func() { done <- w.Lab.Kubectl(w.T.Context(), "drain", node, "--ignore-daemonsets") }()
	return done
}

// awaitGuards waits until so many nodes have the two running pods of a guard, a budget, and the annotation for autoscalers.
func awaitGuards(w *world.World, want int) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), fmt.Sprint(want, " nodes are guarded"), func(ctx context.Context) (string, error) {
		pods, budgets, nodes := &corev1.PodList{}, &policyv1.PodDisruptionBudgetList{}, &corev1.NodeList{}
		guards := client.HasLabels{"storage.distort.io/drain-guard"}
		err := errors.Join(w.Client().List(ctx, pods, guards), w.Client().List(ctx, budgets, guards), w.Client().List(ctx, nodes))
		marked := slices.DeleteFunc(nodes.Items, func(n corev1.Node) bool { return n.Annotations["karpenter.sh/do-not-disrupt"] != "true" })
		starting := slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return !flow.PodReady(&p) })
		if starting || len(pods.Items) != 2*want || len(budgets.Items) != want || len(marked) != want {
			return fmt.Sprintf("%d pods (starting: %t), %d budgets, %d annotations", len(pods.Items), starting, len(budgets.Items), len(marked)), err
		}
		return "", err
	}))
}

// All nodes are cordoned first. Each drain begins while the node before is still cordoned, as an impatient upgrade would have it.
func TestStorageNodesAreDrainedAndRebootedInTurn(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-drain")
	w.Provide(suite.Partition)
	ctx, nodes := t.Context(), []string{first, second, third}
	var volumes []*world.Volume
	for _, without := range []string{third, first} {
		parameters := class(map[string]string{"replicas": "2", "node-selector": "kubernetes.io/hostname!=" + without})
		volumes = append(volumes, w.Bound(w.Request(flow.Claim{Name: "without-" + without, Size: "32Mi"}, parameters)))
	}
	w.Start(world.NodeA, volumes...)
	checks := []func(*world.World){write(w, volumes[0]), write(w, volumes[1])}
	awaitGuards(w, len(nodes))

	for _, node := range []string{second, third, first} {
		w.Must(w.CordonNode(ctx, node, true))
	}
	drained := drain(w, first)
	for i, node := range nodes {
		w.Must(w.Eventually(ctx, node+" is drained", func(context.Context) (string, error) {
			if len(drained) == 0 {
				return "kubectl waits", nil
			}
			return "", nil
		}))
		if w.Must(<-drained); i+1 < len(nodes) {
			drained = drain(w, nodes[i+1])
			_, err := w.WaitEvent(ctx, "Node", nodes[i+1], "DrainWaits", volumes[i].Claim)
			w.Must(err)
		}
		w.Must(w.Lab.PowerOff(ctx, node))
		for _, check := range checks {
			check(w)
		}
		if len(drained) > 0 {
			t.Fatalf("the next drain has ended while %s is off: %v", node, <-drained)
		}
		w.PowerOn(node)
		w.Must(w.CordonNode(ctx, node, false))
	}
	w.MustHeal(volumes...)
	awaitGuards(w, len(nodes))
	w.Finish(volumes...)
	awaitGuards(w, 0)
}
