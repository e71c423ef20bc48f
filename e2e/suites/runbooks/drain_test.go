package runbooks

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// onFirstOrA lets a pod run on the first storage node, and on one consumer.
func onFirstOrA(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
	spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchExpressions[0] = corev1.NodeSelectorRequirement{
		Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{first, world.NodeA},
	}
}

// The node has the pods of the volumes as well as their data.
func TestADrain(t *testing.T) {
	w, ctx := open(t, "e2e-runbook-drain"), t.Context()
	v := createPair(w, "", nil)
	v.startSets(w, first, onFirstOrA)
	v.awaitOn(w, first)
	before := map[*world.Volume]string{v.single: w.Write(v.single), v.replicated: w.Write(v.replicated)}

	follow(w, "maintain-a-node.md", "For a reboot or an upgrade", func(w *world.World, p *procedure) {
		p.next("what-if").with("NODE", first).exits(found).run("/single", "/replicated")
		drain := p.next("kubectl drain")
		// In a cluster, a storage node may have the controllers too.
		controllers := drain.with("NODE", string(layout.Host))
		controllers.Text += " --dry-run=client"
		controllers.run("distort-csi-controller")
		drain.with("NODE", first).run()
		v.awaitOn(w, world.NodeA)
		for volume, sum := range before {
			w.MustHave(volume, sum)
		}
		v.write(w)

		_, err := w.Lab.Shutdown(ctx, first, 6*time.Minute)
		w.Must(err)
		v.mustServe(w, v.replicated)
		drainedTooEarly := drain.with("NODE", second).start()
		_, err = w.WaitEvent(ctx, "Node", second, "DrainWaits")
		w.Must(err)
		w.PowerOn(first)
		w.Must(w.WaitNode(ctx, first, true))
		uncordon := p.next("uncordon")
		uncordon.with("NODE", first).run()
		p.next("volumemirrors").until(`/replicated +2/2 +Replicated`)
		p.next("DrainWaits").run("node/" + second + " .*replicated")
		drainedTooEarly()
		uncordon.with("NODE", second).run()
		v.mustServe(w, v.both()...)
	})

	follow(w, "maintain-a-node.md", "For good", func(w *world.World, p *procedure) {
		list := p.next("evacuate").with("NODE", first)
		list.run(`/single .*leaves`, `/replicated .*leaves`)
		p.next("--apply").with("NODE", first).run()
		list.until("stores no volume")
		awaitReplaced(w, v.single)
		awaitReplaced(w, v.replicated)
		w.MustHeal(v.replicated)
		v.mustServe(w, v.both()...)
	})
	w.Kubectl("delete", "statefulsets", "-n", w.Namespace, "--all")
	w.Finish(v.both()...)
}
