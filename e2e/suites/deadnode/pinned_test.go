package deadnode

import (
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// startDeployment gives the volume a Deployment with the placement of a spec, and returns its pod when that is ready.
func startDeployment(w *world.World, v *world.Volume, spec corev1.PodSpec) corev1.Pod {
	w.T.Helper()
	spec.DNSPolicy = corev1.DNSDefault
	spec.TerminationGracePeriodSeconds = new(int64(1))
	spec.Containers = []corev1.Container{{
		Name: "main", Image: v.Pod(v.Claim, "").Image, ImagePullPolicy: corev1.PullNever, Command: []string{"sleep", "86400"},
		VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: flow.DataDir}},
	}}
	claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: v.Claim}
	spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: claim}}}
	labels := map[string]string{"app": v.Claim}
	w.Must(w.Client().Create(w.T.Context(), &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: v.Claim},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}))
	var pods corev1.PodList
	until(w, "the pod of Deployment "+v.Claim+" is ready", func() string {
		w.Must(w.Client().List(w.T.Context(), &pods, client.InNamespace(w.Namespace), client.MatchingLabels(labels)))
		if len(pods.Items) != 1 || !flow.PodReady(&pods.Items[0]) {
			return fmt.Sprintf("it has %d pods, and needs one that is ready", len(pods.Items))
		}
		return ""
	})
	pod := pods.Items[0]
	v.Name, v.Node = pod.Name, pod.Spec.NodeName
	return pod
}

// No other node can run a pinned pod, and its node may only have lost the API server.
func TestPinnedPodsStayOnTheirUnreachableNode(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-pinned")
	w.Configure(podFailover)
	w.Provide(suite.Thin)
	named := create(w, suite.Thin, "named", first)
	selected := create(w, suite.Thin, "selected", first)
	scheduled := create(w, suite.Thin, "scheduled", first)
	pinned := []struct {
		volume *world.Volume
		pod    corev1.Pod
		why    string
	}{
		{named, startDeployment(w, named, corev1.PodSpec{NodeName: world.NodeB}), "spec.nodeName"},
		{selected, startDeployment(w, selected, corev1.PodSpec{NodeSelector: map[string]string{corev1.LabelHostname: world.NodeB}}), "node selector"},
	}
	startSet(w, scheduled, world.NodeB, nil)

	powerOn := cutPower(w, world.NodeB)
	// The manager decides on all pods of a node at once. When this one has moved, it has had the time to move the others.
	awaitOn(w, scheduled, world.NodeA)
	for _, p := range pinned {
		if now := podOf(w, p.volume); now.UID != p.pod.UID || now.DeletionTimestamp != nil {
			t.Fatalf("pod %s was deleted, although no other node can run it", p.pod.Name)
		}
		if a := w.Attachment(p.volume); a.Spec.NodeID != world.NodeB || a.DeletionTimestamp != nil {
			t.Fatalf("node %s was fenced off claim %s", world.NodeB, p.volume.Claim)
		}
		_, err := w.WaitEvent(t.Context(), "Pod", p.pod.Name, "PodFailoverSkipped", p.why)
		w.Must(err)
	}

	powerOn()
	kubectl(w, "delete", "deployment,statefulset", "-n", w.Namespace, "--all", "--cascade=foreground")
	w.Finish(named, selected, scheduled)
}
