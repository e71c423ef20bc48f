package nodeguard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// heldForMany makes node a the holder of a ReadWriteMany volume.
func heldForMany(unstaged bool, request *v1alpha1.RelayRequest) func(*v1alpha1.VolumeMirror) {
	return func(m *v1alpha1.VolumeMirror) {
		m.Spec.Partition = &v1alpha1.NVMePartitionSpec{AccessMode: v1alpha1.ReadWriteMany}
		m.Status.Holder = &v1alpha1.MirrorHolder{NodeID: "a", Published: true}
		m.Status.Unstaged, m.Status.RelayRequest = unstaged, request
	}
}

func TestGuards(t *testing.T) {
	among := func(names string) map[string]bool {
		return map[string]bool{"a": strings.Contains(names, "a"), "b": strings.Contains(names, "b"), "c": false}
	}
	for name, c := range map[string]struct {
		change                  func(*v1alpha1.VolumeMirror)
		draining, guarded, want string
	}{
		"at rest":                  {nil, "", "", "map[a:[] b:[]]"},
		"one drain":                {nil, "a", "ab", "map[b:[]]"},
		"two drains at once":       {nil, "ab", "ab", "map[b:[data]]"},
		"the first drain stays so": {nil, "ab", "a", "map[a:[data]]"},
		"the other is rebuilt":     {func(m *v1alpha1.VolumeMirror) { m.Status.Replicas[1].State = v1alpha1.ReplicaSyncing }, "a", "ab", "map[a:[data] b:[]]"},
		"the other is away":        {func(m *v1alpha1.VolumeMirror) { m.Status.Replicas[1].AwaySince = &metav1.Time{} }, "ab", "b", "map[a:[data]]"},
		"its node was deleted":     {func(m *v1alpha1.VolumeMirror) { m.Status.Replicas[1].Node = "gone" }, "a", "a", "map[a:[data]]"},
		"writes need all replicas": {func(m *v1alpha1.VolumeMirror) { m.Spec.MinCurrentReplicas = 2 }, "a", "ab", "map[b:[]]"},
		"a holder that may relay":  {heldForMany(false, nil), "a", "ab", "map[a:[data] b:[]]"},
		"its handover has begun":   {heldForMany(true, &v1alpha1.RelayRequest{}), "a", "ab", "map[a:[data] b:[]]"},
		"its pod has left":         {heldForMany(true, nil), "a", "ab", "map[b:[]]"},
		"a single one migrates":    {func(m *v1alpha1.VolumeMirror) { m.Spec.Replicas = 1 }, "a", "ab", "map[]"},
	} {
		m := v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "data"}, Spec: v1alpha1.VolumeMirrorSpec{Replicas: 2}, Status: v1alpha1.VolumeMirrorStatus{
			Size: 1, Replicas: []v1alpha1.Replica{{Node: "a", State: v1alpha1.ReplicaCurrent}, {Node: "b", State: v1alpha1.ReplicaCurrent}},
		}}
		if c.change != nil {
			c.change(&m)
		}
		if got := fmt.Sprint(decide([]v1alpha1.VolumeMirror{m}, among(c.draining), among(c.guarded))); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestMarksLeaveThoseOfAnAdministrator(t *testing.T) {
	for _, before := range []map[string]string{nil, {"other": "x", marks[0]: "true"}, {marks[0]: "false"}} {
		storing := marked(before, true)
		if storing[marks[0]] != cmp.Or(before[marks[0]], "true") || storing[marks[1]] != "true" || !maps.Equal(marked(storing, true), storing) {
			t.Errorf("%v becomes %v", before, storing)
		}
		if empty := marked(storing, false); !maps.Equal(empty, before) {
			t.Errorf("%v ends as %v", before, empty)
		}
	}
}

// cluster has cordoned nodes, and a volume on each pair that is named.
type cluster struct {
	template corev1.PodTemplate
	mirrors  []v1alpha1.VolumeMirror
	nodes    []corev1.Node
	parts    map[string][]client.Object
}

func newCluster(pairs ...string) *cluster {
	c := &cluster{parts: map[string][]client.Object{}}
	for _, name := range []string{"a", "b", "c"} {
		c.nodes = append(c.nodes, corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.NodeSpec{Unschedulable: true}})
	}
	for _, pair := range pairs {
		c.mirrors = append(c.mirrors, v1alpha1.VolumeMirror{Spec: v1alpha1.VolumeMirrorSpec{Replicas: 2}, Status: v1alpha1.VolumeMirrorStatus{
			Size: 1, Replicas: []v1alpha1.Replica{{Node: pair[:1], State: v1alpha1.ReplicaCurrent}, {Node: pair[1:], State: v1alpha1.ReplicaCurrent}},
		}})
	}
	return c
}

func (c *cluster) drain(node string) { c.parts[node] = slices.DeleteFunc(c.parts[node], isSignal) }

// mustGuard reconciles until nothing changes, and compares the nodes that have a guard.
func (c *cluster) mustGuard(t *testing.T, when, want string) {
	t.Helper()
	for round, changed := 0, true; changed; round++ {
		if round > 5 {
			t.Fatalf("%s, the guards keep changing", when)
		}
		next, _ := compare(&c.template, c.mirrors, c.nodes, c.parts)
		for _, o := range slices.Concat(next.missing, next.surplus) {
			node := o.GetAnnotations()[nodeAnnotation]
			c.parts[node] = slices.DeleteFunc(append(c.parts[node], o), func(o client.Object) bool { return slices.Contains(next.surplus, o) })
		}
		changed = len(next.missing)+len(next.surplus) > 0
	}
	got := slices.DeleteFunc(slices.Sorted(maps.Keys(c.parts)), func(node string) bool { return !slices.ContainsFunc(c.parts[node], isGuardPod) })
	if strings.Join(got, "") != want {
		t.Fatalf("%s, %v have a guard; want %s", when, got, want)
	}
}

func TestOfCordonedNodesTheOneThatIsDrainedFirstMayGo(t *testing.T) {
	c := newCluster("ab")
	c.mustGuard(t, "before any drain", "ab")
	for _, node := range []string{"b", "a"} {
		c.drain(node)
		c.mustGuard(t, "when "+node+" is drained", "a")
	}
	c.nodes[1].Spec.Unschedulable = false
	c.mustGuard(t, "when b is uncordoned", "b")
}

func TestADrainedNodeDoesNotCountBecauseItIsNeededAgain(t *testing.T) {
	c := newCluster("ab", "ac")
	c.mustGuard(t, "before any drain", "abc")
	for _, node := range []string{"a", "b"} {
		c.drain(node)
		c.mustGuard(t, "when "+node+" is drained", "bc")
	}
	c.mirrors[1].Status.Replicas[1].State = v1alpha1.ReplicaStale
	c.mustGuard(t, "when c has failed", "abc")
	c.nodes[0].Spec.Unschedulable = false
	if c.mustGuard(t, "when a is uncordoned", "ac"); !slices.ContainsFunc(c.parts["a"], holdsDrain) {
		t.Error("the guard of a does not count for its next drain")
	}
}

func TestGuardsFollowTheirTemplateUnlessTheNodeIsCordoned(t *testing.T) {
	c := newCluster("ab")
	c.mustGuard(t, "at first", "ab")
	c.template.Template.Spec.PriorityClassName, c.nodes[0].Spec.Unschedulable = "new", false
	c.mustGuard(t, "after an upgrade", "ab")
	for node, want := range map[string]string{"a": "new", "b": ""} {
		if pod := c.parts[node][slices.IndexFunc(c.parts[node], isGuardPod)].(*corev1.Pod); pod.Spec.PriorityClassName != want {
			t.Errorf("the guard of %s has the class %q", node, pod.Spec.PriorityClassName)
		}
	}
}
