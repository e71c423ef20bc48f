package app_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func pluginPod() *corev1.Pod {
	labels := map[string]string{"app.kubernetes.io/name": "distort", "app.kubernetes.io/component": "csi-node"}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "plugin", Labels: labels},
		Spec:       corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{Name: "plugin", Image: "plugin"}}},
	}
}

// stuckPluginFlow has a deleted plugin that no kubelet removes, on a node that is ready.
var stuckPluginFlow = flow{
	name: "stuck plugin",
	found: func(t *testing.T) {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		create(t, node, pluginPod())
		if err := server.client.Delete(t.Context(), pluginPod(), client.GracePeriodSeconds(1)); err != nil {
			t.Fatal(err)
		}
	},
	done:            gone(pluginPod()),
	replacesPlugins: true,
}
