package upgrade

import (
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	scenario "github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const secondNode, thirdNode = "storage-2", "storage-3"

// mirrors are volumes that the released version has staged, each under a pod that writes.
type mirrors struct {
	healthy, degraded, migrated *scenario.Volume
	sums                        map[*scenario.Volume]string
}

func (m *mirrors) all() []*scenario.Volume {
	return []*scenario.Volume{m.healthy, m.degraded, m.migrated}
}

func createMirrors(w *scenario.World) *mirrors {
	create := func(name, replicas, notOn string, class map[string]string) *scenario.Volume {
		// The keep-alive leaves an emulated guest time to authenticate.
		maps.Copy(class, map[string]string{"replicas": replicas, "keep-alive-tmo": "15", "node-selector": "kubernetes.io/hostname!=" + notOn})
		return w.Bound(w.Request(flow.Claim{Name: name, Size: "64Mi"}, class))
	}
	m := &mirrors{sums: map[*scenario.Volume]string{}}
	w.Provide(suite.Thin)
	m.healthy = create("healthy", "2", thirdNode, w.Encrypted(suite.Thin.Class("tcp", "ext4")))
	m.degraded = create("degraded", "2", secondNode, with(suite.Thin.Class("tcp", "ext4"), map[string]string{"replace-replica-after": "3h"}))
	w.Provide(suite.Partition)
	m.migrated = create("migrated", "1", thirdNode, suite.Partition.Class("tcp", "ext4"))
	w.Start(scenario.NodeA, m.healthy, m.degraded)
	w.Start(scenario.NodeB, m.migrated)
	for _, v := range m.all() {
		m.sums[v] = w.Write(v)
		w.KeepWriting(v)
	}
	return m
}

// migrate moves the volume to the other one of its two nodes.
func (m *mirrors) migrate(w *scenario.World, from string) {
	to := map[string]string{storageNode: secondNode, secondNode: storageNode}[from]
	w.Distort("migrate", m.migrated.Volume, "--to", to, "--apply")
	w.Await(m.migrated, "is on "+to, func(m *v1alpha1.VolumeMirror) bool { return flow.Settled(m) && m.Status.Replicas[0].Node == to })
}

func (m *mirrors) mustWriteOn(w *scenario.World) {
	for _, v := range m.all() {
		w.MustWriteOn(v)
	}
}

// cutOff returns when the volume goes on without its replica on a node.
func cutOff(w *scenario.World, v *scenario.Volume, node string) (heal func()) {
	heal = w.Cut(v.Node, node)
	w.Await(v, "has given up "+node, func(m *v1alpha1.VolumeMirror) bool {
		return !slices.ContainsFunc(m.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return r.Node == node })
	})
	w.MustWriteOn(v)
	return heal
}

func TestReplicatedAndMigratedVolumesAreUpgraded(t *testing.T) {
	w, from := scenario.OpenForReplicas(t, namespace), suite.Release(t)
	if !from.HasMirrors() {
		t.Skipf("%s has no mirrors", from.Version)
	}
	state, err := w.Lab.State()
	w.Must(err)
	released, checkout := suite.Prepared(t, prepare.StepReleased), state.Artifacts[prepare.StepProduct]
	product := &world{Flow: w.Flow, lab: w.Lab, from: from, fixtureSuffix: "-mirrors"}
	suite.InstallReleased(t, w.Lab, w.Flow, nil)
	product.mustRun(t, released, released)
	m := createMirrors(w)
	m.migrate(w, m.migrated.Partition.Spec.NodeName)
	heal := cutOff(w, m.degraded, thirdNode)
	product.record(t)

	w.Part("the controllers are upgraded, and the released nodes fail over", func(w *scenario.World) {
		suite.Upgrade(w.T, w.Lab, install.Chart{Values: nodesHeld})
		product.mustRun(w.T, checkout, released)
		m.mustWriteOn(w)
		cutOff(w, m.healthy, secondNode)()
		w.MustHeal(m.healthy)
	})
	w.Part("the installation tells its two versions", func(w *scenario.World) {
		list := w.Distort("version", "--installed")
		for pod, old := range map[string]bool{"distort-agent": true, "distort-manager": false} {
			if line := regexp.MustCompile(`(?m)^` + pod + `\S+ +\S+ +(\S+)`).FindStringSubmatch(list); line == nil || ("v"+line[1] == from.Version) != old {
				w.T.Errorf("%s has the wrong version:\n%s", pod, list)
			}
		}
	})
	w.Part("the nodes are upgraded, and the degraded volume heals", func(w *scenario.World) {
		w.AddWorkload(m.all()...) // its cached reads would not survive a failover or a migration by version 0.1.0
		suite.Upgrade(w.T, w.Lab, install.Chart{})
		product.mustRun(w.T, checkout, checkout)
		m.mustWriteOn(w)
		heal()
		w.MustHeal(m.healthy, m.degraded)
	})
	w.Part("they fail over, migrate and expand under their old pods", func(w *scenario.World) {
		back := cutOff(w, m.healthy, storageNode)
		w.MustWriteOn(m.degraded)
		back()
		w.MustHeal(m.healthy, m.degraded)
		m.migrate(w, m.migrated.Mirror.Status.Replicas[0].Node)
		for _, v := range m.all() {
			w.Must(w.GrowClaim(w.T.Context(), v.Claim, "96Mi"))
		}
		m.mustWriteOn(w)
	})
	w.Part("pods on another node find every write", func(w *scenario.World) {
		written := map[*scenario.Volume]int{}
		for _, v := range m.all() {
			written[v] = w.Written(v)
		}
		w.Stop(m.all()...)
		w.Start(secondNode, m.all()...)
		for v, count := range written {
			w.MustHave(v, m.sums[v])
			w.MustHaveWrites(v, count)
		}
	})
	w.Finish(m.all()...)
}
