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

func TestOfCordonedNodesTheOneThatIsDrainedFirstMayGo(t *testing.T) {
	m := v1alpha1.VolumeMirror{Spec: v1alpha1.VolumeMirrorSpec{Replicas: 2}, Status: v1alpha1.VolumeMirrorStatus{Size: 1}}
	var all []corev1.Node
	for _, name := range []string{"a", "b"} {
		m.Status.Replicas = append(m.Status.Replicas, v1alpha1.Replica{Node: name, State: v1alpha1.ReplicaCurrent})
		all = append(all, corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.NodeSpec{Unschedulable: true}})
	}
	parts := map[string][]client.Object{}
	mustBeGuarded := func(when string, a, b bool) {
		for range 4 {
			c, _ := compare(&corev1.PodTemplate{}, []v1alpha1.VolumeMirror{m}, all, parts)
			for _, o := range slices.Concat(c.missing, c.surplus) {
				node := o.GetAnnotations()[nodeAnnotation]
				parts[node] = slices.DeleteFunc(append(parts[node], o), func(o client.Object) bool { return slices.Contains(c.surplus, o) })
			}
		}
		if slices.ContainsFunc(parts["a"], isGuardPod) != a || slices.ContainsFunc(parts["b"], isGuardPod) != b {
			t.Fatalf("%s, a has %d objects and b has %d", when, len(parts["a"]), len(parts["b"]))
		}
	}
	mustBeGuarded("before any drain", true, true)
	for _, node := range []string{"b", "a"} {
		parts[node] = slices.DeleteFunc(parts[node], isSignal)
		mustBeGuarded("when "+node+" is drained", true, false)
	}
	all[1].Spec.Unschedulable = false
	mustBeGuarded("when b is uncordoned", false, true)
}
