package mirror

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/plan"
)

func TestWhoGetsASlot(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	on := []string{"free"}
	last := plan.SlotRequest{Nodes: on, Current: 1, Degraded: true}
	second := plan.SlotRequest{Nodes: on, Current: 2, Degraded: true}
	migration := plan.SlotRequest{Nodes: on, Current: 1}
	for name, c := range map[string]struct {
		holder      corev1.ConditionStatus
		waits, asks plan.SlotRequest
		want        bool
	}{
		"another rebuild runs":          {corev1.ConditionTrue, plan.SlotRequest{}, last, false},
		"its holder is dead":            {corev1.ConditionUnknown, plan.SlotRequest{}, last, true},
		"one with fewer replicas waits": {corev1.ConditionUnknown, last, second, false},
		"one with more waits":           {corev1.ConditionUnknown, second, last, true},
		"one with as many waits":        {corev1.ConditionUnknown, last, last, true},
		"a migration comes last":        {corev1.ConditionUnknown, second, migration, false},
	} {
		running := &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "running"}, Status: v1alpha1.VolumeMirrorStatus{
			Holder: &v1alpha1.MirrorHolder{NodeID: "holder"}, Replicas: []v1alpha1.Replica{{Name: "new", Node: "free", State: v1alpha1.ReplicaSyncing}},
		}}
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "holder"}, Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: c.holder}}}}
		r := &Reconciler{MaxRebuilds: 1, WatchNodes: true, Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(running, node).
			WithIndex(running, byRebuildingNode, rebuildingNodeKeys).Build()}
		r.slots.record(running, nil)
		r.slots.record(&v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "waiting"}}, &c.waits)
		if got := r.hasSlot(t.Context(), "asking", c.asks); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
