package mirror

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestWhoGetsASlot(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	on := []string{"free"}
	last, second, migration := slotRequest{on, 1, true}, slotRequest{on, 2, true}, slotRequest{on, 1, false}
	for name, c := range map[string]struct {
		holder      corev1.ConditionStatus
		waits, asks slotRequest
		want        bool
	}{
		"another rebuild runs":          {corev1.ConditionTrue, slotRequest{}, last, false},
		"its holder is dead":            {corev1.ConditionUnknown, slotRequest{}, last, true},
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
			WithIndex(running, byRebuildingNode, func(o client.Object) []string { return rebuildingNodes(o.(*v1alpha1.VolumeMirror)) }).Build()}
		r.noteRebuild("running", &plan{VolumeMirror: running})
		r.noteRebuild("waiting", &plan{VolumeMirror: &v1alpha1.VolumeMirror{}, waits: &c.waits})
		if got := r.hasSlot(t.Context(), "asking", c.asks); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
