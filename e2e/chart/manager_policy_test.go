package chart

import (
	"context"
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

func TestManagerOnlyAnnotatesNodes(t *testing.T) {
	installed(t)
	c, node := on(t, "manager", ""), made(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-marked"}})
	other := map[string]string{"other": "true"}
	for _, patch := range []client.Patch{set("/spec/unschedulable", true), set("/metadata/labels", other), set("/metadata/annotations", other)} {
		denied(t, "distort-manager-nodes", func(ctx context.Context) error { return c.Patch(ctx, node.DeepCopy(), patch, client.DryRunAll) })
	}
	own(t, "its annotation", c.Patch(t.Context(), node, set("/metadata/annotations", map[string]string{"karpenter.sh/do-not-disrupt": "true"})))
}
