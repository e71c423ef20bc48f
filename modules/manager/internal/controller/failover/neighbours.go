package failover

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
)

// rule is a scheduling constraint of a pod that depends on where other pods are.
type rule struct {
	// name completes "its ... excludes each other node".
	name, topologyKey string
	namespaces        []string
	selector          *metav1.LabelSelector
	// counts reports whether a node and its pods count. nil counts all.
	counts func(*corev1.Node) bool
	// allows judges a domain by the number of selected pods in each. self is 1 if the pod selects itself, or else 0.
	allows func(domain string, pods map[string]int, self int) bool
}

// crowdedOut says which of the pod's rules leaves it none of the suitable nodes, or is empty.
func (v *visit) crowdedOut(ctx context.Context, p pod, all, suitable []corev1.Node) (string, error) {
	for _, r := range p.rules() {
		selector, err := metav1.LabelSelectorAsSelector(r.selector)
		if err != nil || r.selector == nil {
			continue // the API server has validated it, and none selects nothing
		}
		onNode, err := v.neighbours(ctx, p, r.namespaces, selector)
		if err != nil {
			return "", err
		}
		pods, self := map[string]int{}, 0
		for i := range all {
			if domain, has := all[i].Labels[r.topologyKey]; has && (r.counts == nil || r.counts(&all[i])) {
				pods[domain] += onNode[all[i].Name]
			}
		}
		if selector.Matches(labels.Set(p.Labels)) {
			self = 1
		}
		if suitable = slices.DeleteFunc(suitable, func(n corev1.Node) bool { return !r.allows(n.Labels[r.topologyKey], pods, self) }); len(suitable) == 0 {
			return "its " + r.name + " excludes each other node that suits it", nil
		}
	}
	return "", nil
}

// neighbours counts the selected pods on each other node. A replacement that already waits for the pod's claim is none of them.
func (v *visit) neighbours(ctx context.Context, p pod, namespaces []string, selector labels.Selector) (map[string]int, error) {
	onNode := map[string]int{}
	for _, namespace := range namespaces {
		var others corev1.PodList
		if err := v.Live.List(ctx, &others, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector}); err != nil {
			return nil, fmt.Errorf("list the pods that the place of pod %s/%s depends on: %w", p.Namespace, p.Name, err)
		}
		for i := range others.Items {
			if other := &others.Items[i]; !detach.Ended(other) && other.Spec.NodeName != v.node.Name && !p.awaitedBy(other) {
				onNode[other.Spec.NodeName]++
			}
		}
	}
	return onNode, nil
}

// awaitedBy reports whether the other pod has not started, and uses a claim of this one.
func (p pod) awaitedBy(other *corev1.Pod) bool {
	return other.Namespace == p.Namespace && other.Status.Phase == corev1.PodPending && slices.ContainsFunc(other.Spec.Volumes, func(theirs corev1.Volume) bool {
		claim := detach.ClaimOf(other, theirs)
		return claim != "" && slices.ContainsFunc(p.Spec.Volumes, func(ours corev1.Volume) bool { return detach.ClaimOf(p.Pod, ours) == claim })
	})
}

// rules leaves out pod affinity, since the pods that it asks for are usually on the same node, and move too.
func (p pod) rules() (all []rule) {
	affinity := ptr.Deref(p.Spec.Affinity, corev1.Affinity{})
	for _, term := range ptr.Deref(affinity.PodAntiAffinity, corev1.PodAntiAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution {
		all = append(all, rule{
			name: "anti-affinity", topologyKey: term.TopologyKey, namespaces: p.namespacesOf(term), selector: term.LabelSelector,
			allows: func(domain string, pods map[string]int, _ int) bool { return pods[domain] == 0 },
		})
	}
	for _, c := range p.Spec.TopologySpreadConstraints {
		if c.WhenUnsatisfiable == corev1.DoNotSchedule {
			all = append(all, p.spread(c))
		}
	}
	return all
}

// namespacesOf returns those of a term. An empty selector of namespaces stands for all, and any other for none.
func (p pod) namespacesOf(term corev1.PodAffinityTerm) []string {
	switch s := term.NamespaceSelector; {
	case s == nil && len(term.Namespaces) == 0:
		return []string{p.Namespace}
	case s != nil && len(s.MatchLabels)+len(s.MatchExpressions) == 0:
		return []string{metav1.NamespaceAll}
	}
	return term.Namespaces
}

// spread follows the scheduler, for which an unreachable node stays a domain unless the constraint honors taints.
func (p pod) spread(c corev1.TopologySpreadConstraint) rule {
	selector, affinity := c.LabelSelector.DeepCopy(), nodeaffinity.GetRequiredNodeAffinity(p.Pod)
	for _, key := range c.MatchLabelKeys {
		if value, has := p.Labels[key]; has && selector != nil {
			metav1.AddLabelToSelector(selector, key, value)
		}
	}
	return rule{
		name: "topology spread constraint", topologyKey: c.TopologyKey, namespaces: []string{p.Namespace}, selector: selector,
		counts: func(n *corev1.Node) bool {
			matches, _ := affinity.Match(n)
			tainted := nodes.Unreachable(n) || slices.ContainsFunc(n.Spec.Taints, p.repelledBy)
			return (matches || ptr.Deref(c.NodeAffinityPolicy, "") == corev1.NodeInclusionPolicyIgnore) &&
				(!tainted || ptr.Deref(c.NodeTaintsPolicy, "") != corev1.NodeInclusionPolicyHonor)
		},
		allows: func(domain string, pods map[string]int, self int) bool {
			count, has := pods[domain]
			if has && len(pods) >= int(ptr.Deref(c.MinDomains, 1)) {
				count -= slices.Min(slices.Collect(maps.Values(pods)))
			}
			return has && count+self <= int(c.MaxSkew)
		},
	}
}
