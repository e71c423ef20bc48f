// Package nodes reads the state of Kubernetes' Nodes.
package nodes

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// drainTaints are what autoscalers set in the place of a cordon.
var drainTaints = []string{"ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"}

// Slim is the cache's transform for Nodes. It keeps labels, annotations, the spec, the condition Ready and volumesInUse.
func Slim(o any) (any, error) {
	n, ok := o.(*corev1.Node)
	if !ok {
		return o, nil
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: n.Name, UID: n.UID, ResourceVersion: n.ResourceVersion, Labels: n.Labels, Annotations: n.Annotations},
		Spec:       n.Spec, Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{Ready(n)}, VolumesInUse: n.Status.VolumesInUse},
	}, nil
}

// Cordoned reports whether a drain may have begun.
func Cordoned(n *corev1.Node) bool {
	return n.Spec.Unschedulable || slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return slices.Contains(drainTaints, t.Key) })
}

// Ready returns that condition. It is zero for a node that has never reported.
func Ready(n *corev1.Node) corev1.NodeCondition {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c
		}
	}
	return corev1.NodeCondition{}
}

// Unreachable reports whether Kubernetes has marked the node because its kubelet is silent.
func Unreachable(n *corev1.Node) bool { return Ready(n).Status == corev1.ConditionUnknown }
