package mirror

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestWhichReplicasAreInTheHoldersZone(t *testing.T) {
	cluster := fake.NewClientBuilder()
	for name, zone := range map[string]string{"pod": "a", "near": "a", "far": "b", "plain": "", "plain-too": ""} {
		cluster.WithObjects(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelTopologyZone: zone}}})
	}
	nodes := holderNodes{cache: cluster.Build(), watchNodes: true}
	for _, c := range []struct {
		holder, replica string
		want            bool
	}{{"pod", "near", true}, {"pod", "far", false}, {"pod", "deleted", false}, {"plain", "plain-too", false}} {
		m := &v1alpha1.VolumeMirror{Status: v1alpha1.VolumeMirrorStatus{Holder: &v1alpha1.MirrorHolder{NodeID: c.holder, Published: true}}}
		if got := nodes.sharesZone(t.Context(), m, c.replica); got != c.want {
			t.Errorf("%s and %s share a zone: %t", c.holder, c.replica, got)
		}
	}
}
