package runbooks

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func optOut(m *metav1.ObjectMeta, _ *corev1.PodSpec) {
	m.Annotations = map[string]string{v1alpha1.PodFailoverAnnotation: "false"}
}

// mustHaveMoved waits for the pods on the other consumer, and checks their data.
func (p *pair) mustHaveMoved(w *world.World) {
	w.T.Helper()
	p.awaitOn(w, world.NodeB)
	for _, v := range p.both() {
		w.MustHave(v, p.sums[v])
		w.MustHaveEveryWrite(v)
		w.Write(v)
	}
}

// The node has a pair of volumes for each way to move pods, so that one power cut serves all.
func TestADeadNodeWithPods(t *testing.T) {
	w, ctx := open(t, "e2e-dead-node"), t.Context()
	automatic, forced, annotated, tainted := createPair(w, "automatic-", nil), createPair(w, "forced-", nil), createPair(w, "annotated-", nil), createPair(w, "tainted-", nil)
	all := []*pair{automatic, forced, annotated, tainted}
	automatic.startSets(w, world.NodeA, nil)
	for _, v := range all[1:] {
		v.startSets(w, world.NodeA, optOut)
	}

	follow(w, "dead-node.md", "Let pods fail over", func(w *world.World, p *procedure) {
		p.next("helm upgrade").run()
		for _, v := range all {
			v.awaitOn(w, world.NodeA)
			v.write(w)
		}
		w.Must(w.Lab.PowerOff(ctx, world.NodeA))
		automatic.mustHaveMoved(w)
		p.next("PodFailoverSkipped").until("forced-single.*opted out", "forced-replicated.*opted out")
		p.next("PodFailedOver").until("automatic-single", "automatic-replicated")
		p.next("Revoked").until(automatic.single.Volume, automatic.replicated.Mirror.Status.Replicas[0].Name)
	})

	follow(w, "dead-node.md", "Move pods by hand", func(w *world.World, p *procedure) {
		detach := p.next("force-detach")
		for _, v := range forced.both() {
			detach.with("CLAIM", v.Claim).run()
		}
		forced.mustHaveMoved(w)

		p.next("annotate volumemirror").with("NAME", annotated.replicated.Volume).with("NODE", world.NodeA).run()
		p.next("nvmevolumeattachment").with("NAME", w.Attachment(annotated.single).Name).with("NODE", world.NodeA).run()
		remove := p.next("delete pod")
		for _, v := range annotated.both() {
			remove.with("POD", v.Name).run()
		}
		annotated.mustHaveMoved(w)

		p.next("NoExecute").with("NODE", world.NodeA).run()
		tainted.mustHaveMoved(w)
		w.PowerOn(world.NodeA)
		w.Must(w.WaitNode(ctx, world.NodeA, true))
		p.next("out-of-service-").with("NODE", world.NodeA).run("untainted")
	})

	w.MustHeal(automatic.replicated, forced.replicated, annotated.replicated, tainted.replicated)
	w.Kubectl("delete", "statefulsets", "-n", w.Namespace, "--all")
	w.Finish(slices.Concat(automatic.both(), forced.both(), annotated.both(), tainted.both())...)
	suite.Upgrade(t, w.Lab, install.Chart{})
}

func TestADeadStorageNode(t *testing.T) {
	w, ctx := open(t, "e2e-dead-storage"), t.Context()
	v := createPair(w, "", nil)
	lost := []string{v.single.Partition.Name, replicaOn(v.replicated.Mirror, first).Name}
	w.Start(world.NodeA, v.both()...)
	v.write(w)
	w.Must(w.Lab.PowerOff(ctx, first))

	follow(w, "dead-node.md", "A storage node", func(w *world.World, p *procedure) {
		v.mustServe(w, v.replicated)
		p.next("explain").exits(found).until(w.Namespace + "/single")
	})
	follow(w, "disaster-recovery.md", "Give up a storage node", func(w *world.World, p *procedure) {
		// It refuses until node and agent count as silent.
		p.next("abandon").with("NODE", first).until(`/replicated .*Heals`, `/single .*Lost`)
		p.next("--powered-off").with("NODE", first).run("Given up")
		p.next("delete pod").with("POD", v.single.Name).run()
		p.next("delete pvc").with("CLAIM", v.single.Claim).run()
		awaitReplaced(w, v.replicated)
		w.MustHeal(v.replicated)
		v.mustServe(w, v.replicated)
	})

	w.PowerOn(first)
	eraseOrphans(w, lost...)
	w.Must(w.DeleteClass(ctx, w.Namespace+"-"+v.single.Claim))
	w.Finish(v.replicated)
}
