package rebalance

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// run moves three of six volumes from a to b, two at a time.
type run struct {
	Run
	t      *testing.T
	states []string
}

func newRun(t *testing.T) *run {
	w := &world{}
	w.node("a", 100)
	w.node("b", 100)
	for i := range 6 {
		w.partition(fmt.Sprint("v", i), "a", 10)
	}
	r := &run{t: t}
	r.Cluster, r.Parallel = w.cluster(t), 2
	r.Pending, r.Report = plan(t, r.Cluster, Wish{}).Moves, func(m Move, state string) { r.states = append(r.states, m.Name+" "+state) }
	r.step(false, "v0 begun, v1 begun")
	return r
}

func (r *run) step(wantOver bool, want string) {
	r.t.Helper()
	r.states = nil
	if over, err := r.Step(r.t.Context()); err != nil || over != wantOver || strings.Join(r.states, ", ") != want {
		r.t.Fatalf("over: %t, %v, with %q; want %t with %q", over, err, r.states, wantOver, want)
	}
}

func change[T client.Object](r *run, o T, key client.ObjectKey, do func(T)) {
	r.t.Helper()
	if err := r.Client.Get(r.t.Context(), key, o); err != nil {
		r.t.Fatal(err)
	}
	do(o)
	if err := r.Client.Update(r.t.Context(), o); err != nil {
		r.t.Fatal(err)
	}
}

// finish does what distort-manager does for a migration.
func (r *run) finish(name string) {
	r.t.Helper()
	change(r, &v1alpha1.VolumeMirror{}, client.ObjectKey{Name: name}, func(m *v1alpha1.VolumeMirror) {
		if *m.Spec.Migration != (v1alpha1.Migration{Replica: name, To: "B"}) {
			r.t.Errorf("the request is %+v", m.Spec.Migration)
		}
		m.Status.Size, m.Status.Replicas = m.GetSize(), []v1alpha1.Replica{{Name: name + "-b", Node: "b", State: v1alpha1.ReplicaCurrent}}
		next := (&world{}).partition(name+"-b", "b", 10)
		next.Annotations[v1alpha1.ReplicaOfAnnotation] = m.Spec.Origin
		if err := r.Client.Create(r.t.Context(), next); err != nil {
			r.t.Fatal(err)
		}
	})
	if err := r.Client.Delete(r.t.Context(), (&world{}).partition(name, "a", 10)); err != nil {
		r.t.Fatal(err)
	}
}

func TestMovesBeginAsOthersEnd(t *testing.T) {
	r := newRun(t)
	r.step(false, "")
	if p := plan(t, r.Cluster, Wish{}); texts(p.Moves) != "v2>B" || p.Migrating != 2 {
		t.Errorf("a plan meanwhile has the moves %q beside %d migrations", texts(p.Moves), p.Migrating)
	}
	r.finish("v1")
	r.step(false, "v1 moved, v2 begun")
	r.finish("v0")
	r.finish("v2")
	r.step(true, "v0 moved, v2 moved")
	if p := plan(t, r.Cluster, Wish{}); len(p.Moves)+r.Failed > 0 {
		t.Errorf("afterwards the moves are %q, and %d have failed", texts(p.Moves), r.Failed)
	}
}

func TestAMoveIsCheckedAgainBeforeItBegins(t *testing.T) {
	r := newRun(t)
	change(r, &v1alpha1.StorageNode{}, client.ObjectKey{Name: "b"}, func(n *v1alpha1.StorageNode) { n.Spec.Enabled = new(false) })
	r.finish("v0")
	r.step(false, "v0 moved")
	r.finish("v1")
	if r.step(true, "v1 moved, v2 skipped: b/B cannot take it: storage node disabled"); r.Failed != 1 {
		t.Errorf("%d moves have failed", r.Failed)
	}
}

func TestMigrationsThatWaitForAnAdministratorEndTheRun(t *testing.T) {
	r := newRun(t)
	for _, name := range []string{"v0", "v1"} {
		change(r, &v1alpha1.VolumeMirror{}, client.ObjectKey{Name: name}, func(m *v1alpha1.VolumeMirror) {
			m.Status.Conditions = []metav1.Condition{{
				Type: v1alpha1.ConditionMigrating, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonUnreadable, Message: "bad", ObservedGeneration: m.Generation,
			}}
		})
	}
	if r.step(true, "v0 Unreadable: bad, v1 Unreadable: bad"); len(r.Pending) != 1 {
		t.Errorf("%d moves have not begun", len(r.Pending))
	}
}
