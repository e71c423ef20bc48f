package chart

import (
	"context"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestManagerCreatesOnlyGuards(t *testing.T) {
	installed(t)
	c, template := on(t, "manager", ""), typed[corev1.PodTemplate](t, render(t), "PodTemplate")[0]
	create := func(change func(*corev1.Pod)) func(context.Context) error {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "distort-last-replica-guard-a"}, Spec: *template.Template.Spec.DeepCopy()}
		change(pod)
		return func(ctx context.Context) error { return c.Create(ctx, pod.DeepCopy(), client.DryRunAll) }
	}
	denied(t, "distort-manager-guards", create(func(p *corev1.Pod) { p.Name = "other" }))
	for name, change := range map[string]func(*corev1.Pod){
		"a volume":        func(p *corev1.Pod) { p.Spec.Volumes = []corev1.Volume{{Name: "any"}} },
		"another account": func(p *corev1.Pod) { p.Spec.ServiceAccountName = "distort-agent" },
		"host processes":  func(p *corev1.Pod) { p.Spec.HostPID = true },
		"root":            func(p *corev1.Pod) { p.Spec.Containers[0].SecurityContext = nil },
	} {
		t.Run(name, func(t *testing.T) { denied(t, "distort-manager-guard-pods", create(change)) })
	}
	own(t, "a guard", create(func(*corev1.Pod) {})(t.Context()))
}

func TestManagerDeletesNodePluginsAndNoOtherComponent(t *testing.T) {
	installed(t)
	c := on(t, "manager", "")
	remove := func(account string) func(context.Context) error {
		pod := made(t, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: account + "-stuck"},
			Spec:       corev1.PodSpec{ServiceAccountName: account, Containers: []corev1.Container{{Name: "main", Image: "any"}}},
		})
		return func(ctx context.Context) error { return c.Delete(ctx, pod, client.DryRunAll) }
	}
	denied(t, "distort-manager-guards", remove("distort-agent"))
	own(t, "a node plugin", remove("distort-csi-node")(t.Context()))
}

func TestManagerOnlyAnnotatesNodes(t *testing.T) {
	installed(t)
	c, node := on(t, "manager", ""), made(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-marked"}})
	other := map[string]string{"other": "true"}
	for _, patch := range []client.Patch{set("/spec/unschedulable", true), set("/metadata/labels", other), set("/metadata/annotations", other)} {
		denied(t, "distort-manager-nodes", func(ctx context.Context) error { return c.Patch(ctx, node.DeepCopy(), patch, client.DryRunAll) })
	}
	own(t, "its annotation", c.Patch(t.Context(), node, set("/metadata/annotations", map[string]string{"karpenter.sh/do-not-disrupt": "true"})))
}

func TestManagerReleasesOnlyOurVolumesOfANodeThatIsNotReady(t *testing.T) {
	installed(t)
	const ours, other = "kubernetes.io/csi/storage.distort.io^a", "kubernetes.io/csi/other^a"
	c, nodes := on(t, "manager", ""), map[corev1.ConditionStatus]*corev1.Node{}
	for name, ready := range map[string]corev1.ConditionStatus{"node-alive": corev1.ConditionTrue, "node-dead": corev1.ConditionUnknown} {
		nodes[ready] = made(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}, VolumesInUse: []corev1.UniqueVolumeName{ours, other},
		}})
	}
	patch := func(ready corev1.ConditionStatus, p client.Patch) func(context.Context) error {
		return func(ctx context.Context) error {
			return c.Status().Patch(ctx, nodes[ready].DeepCopy(), p, client.DryRunAll)
		}
	}
	release := set("/status/volumesInUse", []string{other})
	denied(t, "distort-manager-nodes", patch(corev1.ConditionTrue, release))
	denied(t, "distort-manager-nodes", patch(corev1.ConditionUnknown, set("/status/volumesInUse", []string{ours})))
	denied(t, "distort-manager-nodes", patch(corev1.ConditionTrue, set("/status/conditions/0/status", "Unknown")))
	own(t, "our volume", patch(corev1.ConditionUnknown, release)(t.Context()))
}

// Karpenter does not wait for a pod that tolerates its taint, whose effect is NoSchedule.
func TestGuardsTolerateOnlyNoExecute(t *testing.T) {
	tolerations := typed[corev1.PodTemplate](t, render(t), "PodTemplate")[0].Template.Spec.Tolerations
	if !slices.Equal(tolerations, []corev1.Toleration{{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}}) {
		t.Errorf("the guards have %+v", tolerations)
	}
}
