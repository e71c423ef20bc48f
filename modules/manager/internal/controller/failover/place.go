package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/component-helpers/storage/volume"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
)

// taintDelay is how long the scheduler may go on using a node that was marked.
const taintDelay = 2 * time.Second

// MinDelay is the shortest Delay with which the replacement of a pod is told from the pods before the node was marked.
const MinDelay = 5 * time.Second

// immovable says why the pod itself must stay on its unreachable node, or is empty.
func (p pod) immovable(dead *corev1.Node) string {
	switch {
	case p.protected() != "":
		return p.protected()
	case p.pinned():
		return "it was created with spec.nodeName, so its replacement would be put on the same node"
	case p.foreign != "":
		return "it can write to its volume " + p.foreign + ", which DISTORT cannot fence"
	case p.CreationTimestamp.After(nodes.Ready(dead).LastTransitionTime.Add(taintDelay)):
		return "it was put on the node when that was unreachable already, and so might its replacement"
	case !p.repelledBy(corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}):
		return "it tolerates the taint " + corev1.TaintNodeUnreachable + ":NoSchedule, so its replacement might be put on the same node"
	}
	return ""
}

func (p pod) repelledBy(taint corev1.Taint) bool {
	return taint.Effect != corev1.TaintEffectPreferNoSchedule &&
		!slices.ContainsFunc(p.Spec.Tolerations, func(t corev1.Toleration) bool { return t.ToleratesTaint(log.Log, &taint, true) })
}

// unplaceable says why no node could run a replacement of the pod, or is empty. Free processors and memory are not considered.
func (v *visit) unplaceable(ctx context.Context, p pod, all []corev1.Node) (string, error) {
	affinity := nodeaffinity.GetRequiredNodeAffinity(p.Pod)
	left := slices.DeleteFunc(slices.Clone(all), func(n corev1.Node) bool {
		matches, _ := affinity.Match(&n) // the API server has validated it
		return !matches || nodes.Ready(&n).Status != corev1.ConditionTrue || slices.ContainsFunc(n.Spec.Taints, p.repelledBy)
	})
	if len(left) == 0 {
		return "no ready node suits its node selector, affinity and tolerations", nil
	}
	for _, name := range p.persistent {
		var found corev1.PersistentVolumeList // the manager may list them, and not get one
		if err := v.Live.List(ctx, &found, client.MatchingFields{"metadata.name": name}); err != nil {
			return "", fmt.Errorf("read PersistentVolume %s: %w", name, err)
		}
		left = slices.DeleteFunc(left, func(n corev1.Node) bool {
			return len(found.Items) > 0 && volume.CheckNodeAffinity(&found.Items[0], n.Labels) != nil
		})
		if len(left) == 0 {
			return "no other node that suits it is in the network domain of volume " + name, nil
		}
	}
	return v.crowdedOut(ctx, p, all, left)
}
