package pool_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestADegradedPoolIsReportedUntilItIsOnline(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithPool(w)
	for _, health := range []string{"ONLINE", "DEGRADED", "ONLINE"} {
		w.Node.Pools.SetHealth("tank", health)
		w.Boot().MustSettle()
		status, degraded := w.StorageNode().Status, health == "DEGRADED"
		c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionPoolsHealthy)
		if p := status.Pools[0]; !p.Ready || p.Degraded != degraded || (c != nil) != degraded {
			t.Fatalf("a pool that is %s is reported as %+v, with the condition %+v", health, p, c)
		}
		if degraded && (c.Status != metav1.ConditionFalse || c.Reason != v1alpha1.ReasonPoolDegraded || !strings.Contains(c.Message, "pool tank")) {
			t.Errorf("the condition is %+v", c)
		}
	}
}

func TestStorageNodeSaysWhyItIsNotReady(t *testing.T) {
	node := func(w *scenario.World) *corev1.Node {
		return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: scenario.NodeName}}
	}
	for name, c := range map[string]struct {
		change func(*scenario.World)
		want   string
		says   string
	}{
		"all is well":  {scenario.Nothing, "True/ObservationSucceeded", ""},
		"no such node": {func(w *scenario.World) { w.Delete(node(w)) }, "False/NodeNotFound", scenario.NodeName},
		"node not ready": {func(w *scenario.World) {
			n := node(w)
			w.Reload(n)
			before := n.DeepCopy()
			n.Status.Conditions[0].Status = corev1.ConditionUnknown
			w.Must(w.API.Status().Patch(w.T.Context(), n, client.MergeFrom(before)))
		}, "False/NodeNotReady", ""},
		"disabled": {func(w *scenario.World) { redeclare(w, func(n *v1alpha1.StorageNode) { n.Spec.Enabled = new(bool) }) }, "False/Disabled", ""},
		"no 64-bit number": {func(w *scenario.World) {
			redeclare(w, func(n *v1alpha1.StorageNode) {
				n.Spec.AuthoritativePoolGUIDs = []v1alpha1.PoolGUID{"99999999999999999999"}
			})
		}, "False/InvalidAuthoritativeIdentity", "99999999999999999999"},
		"no pools": {func(w *scenario.World) {
			redeclare(w, func(n *v1alpha1.StorageNode) { n.Spec.AuthoritativePoolGUIDs = nil })
		}, "True/ObservationSucceeded", "no pools are declared"},
		"no address":   {func(w *scenario.World) { w.Node.SetPortals() }, "False/EndpointInvalid", ""},
		"pool missing": {func(w *scenario.World) { w.Node.Pools.Take("tank") }, "False/PoolIdentityMismatch", agenttest.PoolGUID},
		"degraded":     {func(w *scenario.World) { w.Node.Pools.SetHealth("tank", "DEGRADED") }, "True/ObservationSucceeded", ""},
		"suspended":    {func(w *scenario.World) { w.Node.Pools.SetHealth("tank", "SUSPENDED") }, "False/PoolIdentityMismatch", "SUSPENDED"},
		"unreadable":   {func(w *scenario.World) { w.Node.Pools.Pull("tank", true) }, "False/CapacityAccountingFailed", "/dev/tank-disk"},
	} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewWorld(t)
			scenario.WithPool(w)
			c.change(w)
			w.Boot().MustSettle()
			n := w.StorageNode()
			got, says := scenario.Condition(n.Status.Conditions, v1alpha1.ConditionReady), scenario.Message(n.Status.Conditions, v1alpha1.ConditionReady)
			if got != c.want || !strings.Contains(says, c.says) {
				t.Errorf("Ready = %s: %q, want %s: %q", got, says, c.want, c.says)
			}
			for _, p := range n.Status.Pools {
				if p.Ready != strings.HasPrefix(c.want, "True") {
					t.Errorf("pool = %+v", p)
				}
			}
			if n.Status.ObservedGeneration != n.Generation || n.Status.LastObservedTime == nil {
				t.Errorf("status = %+v", n.Status)
			}
		})
	}
}

// redeclare replaces the StorageNode.
func redeclare(w *scenario.World, change func(*v1alpha1.StorageNode)) {
	w.T.Helper()
	w.Delete(w.Node.StorageNode())
	n := w.Node.StorageNode()
	n.UID = "another"
	change(n)
	w.Create(n)
}

func TestStorageNodeReportsItsPoolsAndAddresses(t *testing.T) {
	w, _, _ := scenario.ZvolExported(t)
	st := w.StorageNode().Status
	if diff := cmp.Diff([]v1alpha1.Endpoint{
		{Protocol: v1alpha1.ProtocolNVMeTCP, Host: "10.0.0.1", Port: 4420}, {Protocol: v1alpha1.ProtocolNVMeRDMA, Host: "10.0.1.1", Port: 4421},
		{Protocol: v1alpha1.ProtocolNFS, Host: "10.0.0.1", Port: 2049},
	}, st.Endpoints); diff != "" {
		t.Errorf("endpoints (-want +got):\n%s", diff)
	}
	p := st.Pools[0]
	taken, err := capacity.Zvol(scenario.VolumeSize, 0)
	if err != nil {
		t.Fatal(err)
	}
	if p.GUID != agenttest.PoolGUID || p.Name != "tank" || !p.Ready || p.FreeBytes > scenario.DriveSize-taken || p.FreeBytes < scenario.DriveSize-2*taken || p.FreeBytes%capacity.Unit != 0 {
		t.Errorf("pool = %+v", p)
	}
	if diff := cmp.Diff([]v1alpha1.DomainName{v1alpha1.DefaultNetworkDomain}, st.ReachableFrom); diff != "" {
		t.Errorf("reachableFrom (-want +got):\n%s", diff)
	}
}

// Generations only grow, whatever becomes of the agent, and what a volume records
// is recorded once.
func TestGenerationsOnlyGrow(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	recorded := v.Status.AccountedGeneration
	published := w.StorageNode().Status.Pools[0].SampleGeneration
	for range 5 { // looks that publish nothing
		w.Must(a.Pools.Publish(t.Context()))
	}
	next, ok := a.Pools.Next(agenttest.PoolGUID)
	if !ok || next <= published+5 {
		t.Errorf("next = %d, %v after scans up to %d: a scan that has begun may miss what is made now", next, ok, published+5)
	}
	b := w.Boot()
	if n, ok := b.Pools.Next(agenttest.PoolGUID); ok {
		t.Errorf("an agent that has published nothing answers generation %d", n)
	}
	b.MustSettle()
	now := w.StorageNode().Status.Pools[0].SampleGeneration
	if w.Reload(v); now <= published || v.Status.AccountedGeneration != recorded {
		t.Errorf("published %d, then %d; recorded %d, then %d", published, now, recorded, v.Status.AccountedGeneration)
	}
}
