package nodeguard

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const namePrefix = "distort-last-replica-guard-"

// guardLabel selects the objects that make a drain wait for the last current replica of a volume.
//
//   - Label on: the pods and the PodDisruptionBudget of a drain guard
//   - Set by: distort-manager
//   - Value: a hash of the node's name, or `signal` on the second pod, whose eviction shows that a drain has begun
const guardLabel = "storage.distort.io/drain-guard"

// nodeAnnotation names the node that a drain guard protects. The name may be too long for a label.
//
//   - Annotation on: the pods and the PodDisruptionBudget of a drain guard
//   - Set by: distort-manager
//   - Value: the node's name
const nodeAnnotation = "storage.distort.io/node"

// versionAnnotation lets distort-manager replace the pod when the chart's template has changed.
//
//   - Annotation on: the pods of a drain guard
//   - Set by: distort-manager
//   - Value: a hash of the pod's template, or `after-drain` if the pod was created after the drain had begun, which
//     then does not wait for it
const versionAnnotation = "storage.distort.io/template"

// tooLate marks a guard that was created after its node's drain had begun. That drain does not wait for it.
const tooLate = "after-drain"

func versionOf(template *corev1.PodTemplate) string {
	text, _ := json.Marshal(template.Template.Spec) // it was decoded from JSON
	return hash(string(text))
}

func hash(text string) string {
	const idBytes = 5
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:idBytes])
}

// Guards selects the pods and budgets of all guards.
func Guards() labels.Selector {
	selector, _ := labels.Parse(guardLabel) // the text is a constant
	return selector
}

// newGuard returns an idle pod on the node, and a budget that forbids its eviction. kubectl drain shows the pod's
// name while it waits. The template owns both, so they go with the chart.
func newGuard(template *corev1.PodTemplate, node, version string) []client.Object {
	const nodeLength = 40
	id := hash(node)
	own := labels.Set{guardLabel: id}
	m := metav1.ObjectMeta{
		Namespace: template.Namespace, Name: namePrefix + strings.ReplaceAll(node[:min(len(node), nodeLength)], ".", "-") + "-" + id,
		Labels: labels.Merge(template.Template.Labels, own), Annotations: map[string]string{nodeAnnotation: node},
		// kubectl drain refuses a node that has a pod without a controller.
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "PodTemplate", Name: template.Name, UID: template.UID, Controller: new(true)}},
	}
	pod := &corev1.Pod{ObjectMeta: *m.DeepCopy(), Spec: *template.Template.Spec.DeepCopy()}
	pod.Spec.NodeName, pod.Annotations[versionAnnotation] = node, version
	return []client.Object{&policyv1.PodDisruptionBudget{ObjectMeta: m, Spec: policyv1.PodDisruptionBudgetSpec{
		MinAvailable: new(intstr.FromInt32(1)), Selector: &metav1.LabelSelector{MatchLabels: own},
	}}, pod}
}

const signalValue = "signal"

// newSignal returns a second idle pod, which has no budget. Its eviction shows that a drain has begun, which a cordon
// does not, and a refused eviction leaves no trace. Its name sorts before the guard's, for tools that evict in that order.
func newSignal(template *corev1.PodTemplate, node string) client.Object {
	pod := newGuard(template, node, versionOf(template))[1]
	pod.SetName(strings.Replace(pod.GetName(), namePrefix, namePrefix+"0-", 1))
	pod.GetLabels()[guardLabel] = signalValue
	return pod
}

func isSignal(o client.Object) bool { return o.GetLabels()[guardLabel] == signalValue }

func isBudget(o client.Object) bool {
	_, is := o.(*policyv1.PodDisruptionBudget)
	return is
}

func isGuardPod(o client.Object) bool { return !isSignal(o) && !isBudget(o) }

func holdsDrain(o client.Object) bool {
	return isGuardPod(o) && o.GetAnnotations()[versionAnnotation] != tooLate
}
