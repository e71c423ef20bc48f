package kubectl_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
)

func (v *volume) volumeAttachment() *storagev1.VolumeAttachment {
	a := &storagev1.VolumeAttachment{}
	a.Name = detach.AttachmentName(v1alpha1.HandleOf(v.partition), consumer)
	return a
}

func (v *volume) nameInUse() corev1.UniqueVolumeName {
	return corev1.UniqueVolumeName(detach.InUsePrefix + v.pv.Spec.CSI.VolumeHandle)
}

// addClaims replaces the volume's pod by one that has further claims.
func (v *volume) addClaims(t *testing.T, phase corev1.PodPhase, claims ...string) {
	t.Helper()
	drop(t, v.pod)
	v.pod = newPod(v.pod.Namespace, v.pod.Name, consumer, v.claim.Name, phase)
	for _, claim := range claims {
		source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}
		v.pod.Spec.Volumes = append(v.pod.Spec.Volumes, corev1.Volume{Name: "further-" + claim, VolumeSource: source})
	}
	create(t, v.pod)
}

// loseConsumer marks the node of the pods as unreachable until the test ends, with these volumes in use.
func loseConsumer(t *testing.T, inUse ...*volume) *corev1.Node {
	t.Helper()
	node := &corev1.Node{}
	if err := server.client.Get(t.Context(), client.ObjectKey{Name: consumer}, node); err != nil {
		t.Fatal(err)
	}
	before := node.DeepCopy()
	t.Cleanup(func() {
		before.ResourceVersion = ""
		if err := server.client.Status().Update(context.Background(), before); err != nil {
			t.Error(err)
		}
	})
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
	for _, v := range inUse {
		node.Status.VolumesInUse = append(node.Status.VolumesInUse, v.nameInUse())
	}
	update(t, node)
	return node
}

// isThere reads an object again, and reports whether it exists.
func isThere(t *testing.T, o client.Object) bool {
	t.Helper()
	err := server.client.Get(t.Context(), client.ObjectKeyFromObject(o), o)
	if client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	return err == nil
}

func TestForceDetachTakesAllClaimsOfItsPodsFromADeadNode(t *testing.T) {
	ns, term := namespaceOf(t), open(t, server.admin)
	data, journal, archive, unrelated := newVolume(t, ns, "data"), newVolume(t, ns, "journal"), newVolume(t, ns, "archive"), newVolume(t, ns, "unrelated")
	data.addClaims(t, corev1.PodRunning, "journal")
	journal.addClaims(t, corev1.PodRunning, "archive")
	taken := []*volume{data, journal, archive}
	node := loseConsumer(t, data, journal, archive, unrelated)

	term.run(t, "force-detach", "-n", ns, "data").ended(t, 0, "of claim journal", "of claim archive", "Pod app-archive is deleted", "Nothing was changed")
	term.checkOnlyReads(t)

	applied := make(chan result, 1)
	go func() { applied <- term.run(t, "force-detach", "-n", ns, "data", "--apply") }()
	for _, v := range taken {
		err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, 30*time.Second, true, func(context.Context) (bool, error) {
			return !isThere(t, v.volumeAttachment()), nil
		})
		if err != nil {
			t.Fatalf("the fence of claim %s is not asked for: %v", v.claim.Name, err)
		}
	}
	if !isThere(t, data.pod) {
		t.Fatal("the pod was deleted before the named claim was fenced")
	}
	// The other fences are never proven, as for volumes that are stored on the dead node.
	drop(t, data.attachment)
	(<-applied).ended(t, 0)
	term.requests = nil // it has written

	for _, v := range taken {
		if isThere(t, v.pod) {
			t.Errorf("pod %s is still there", v.pod.Name)
		}
	}
	if !isThere(t, unrelated.pod) || !isThere(t, unrelated.volumeAttachment()) {
		t.Error("an unrelated claim was taken from the node")
	}
	if !isThere(t, node) || !slices.Equal(node.Status.VolumesInUse, []corev1.UniqueVolumeName{unrelated.nameInUse()}) {
		t.Errorf("the node has %v in use, want only %s", node.Status.VolumesInUse, unrelated.nameInUse())
	}
}

func TestForceDetachLeavesTheOtherClaimsToALivingKubelet(t *testing.T) {
	ns, term := namespaceOf(t), open(t, server.admin)
	data, journal := newVolume(t, ns, "data"), newVolume(t, ns, "journal")
	data.addClaims(t, corev1.PodRunning, "journal")
	term.run(t, "force-detach", "-n", ns, "data", "--apply").ended(t, 0, "Pod app-data is deleted")
	term.requests = nil // it has written
	if isThere(t, data.volumeAttachment()) || !isThere(t, journal.volumeAttachment()) {
		t.Error("the node must lose claim data, and no other")
	}
}

func TestForceDetachHasNothingToDoForAnUnusedVolume(t *testing.T) {
	ns, term := namespaceOf(t), open(t, server.viewer)
	data := newVolume(t, ns, "data")
	drop(t, data.volumeAttachment())
	term.run(t, "force-detach", "-n", ns, "data", "--apply").ended(t, 0, "No node has the volume of claim data")
}

func TestForceDetachTakesAVolumeFromAllNodesOnlyWhenAsked(t *testing.T) {
	const otherNode = "another-consumer"
	ns, term := namespaceOf(t), open(t, server.admin)
	data := newVolume(t, ns, "data")
	second := &storagev1.VolumeAttachment{Spec: storagev1.VolumeAttachmentSpec{
		Attacher: v1alpha1.DriverName, NodeName: otherNode, Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &data.pv.Name},
	}}
	second.Name = detach.AttachmentName(v1alpha1.HandleOf(data.partition), otherNode)
	create(t, second)

	term.run(t, "force-detach", "-n", ns, "data", "--apply").ended(t, 2, "attached to 2 nodes", "--all-nodes")
	term.run(t, "force-detach", "-n", ns, "data", "--all-nodes", "--node", otherNode).ended(t, 2, "all-nodes")
	term.checkOnlyReads(t)

	term.run(t, "force-detach", "-n", ns, "data", "--all-nodes", "--apply").ended(t, 0, "Node "+consumer+" loses", "Node "+otherNode+" loses")
	term.requests = nil // it has written
	if isThere(t, data.volumeAttachment()) || isThere(t, second) {
		t.Error("a node still has the volume")
	}
}

func TestForceDetachTakesNoClaimThatNeedsNoFence(t *testing.T) {
	ns, term := namespaceOf(t), open(t, server.viewer)
	data, models, results := newVolume(t, ns, "data"), newVolume(t, ns, "models"), newVolume(t, ns, "results")
	models.pv.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadOnlyMany}
	if err := server.client.Update(t.Context(), models.pv); err != nil {
		t.Fatal(err)
	}
	foreignVolume := &corev1.PersistentVolume{Spec: *data.pv.Spec.DeepCopy()}
	foreignVolume.Name, foreignVolume.Spec.CSI.Driver = "foreign", "other.example.com"
	foreign := newClaim(ns, "foreign", "", corev1.ClaimBound)
	foreign.Spec.VolumeName = foreignVolume.Name
	create(t, foreignVolume, foreign, newClaim(ns, "unbound", "", corev1.ClaimPending))
	data.addClaims(t, corev1.PodRunning, "models", "foreign", "unbound", "missing")
	results.addClaims(t, corev1.PodSucceeded, "data")
	loseConsumer(t)

	r := term.run(t, "force-detach", "-n", ns, "data")
	r.ended(t, 0, "Claim foreign belongs to another driver")
	if strings.Count(r.out, "loses volume") != 1 || strings.Count(r.out, "another driver") != 1 {
		t.Errorf("the plan must take only claim data, and warn only of claim foreign:\n%s", r.out)
	}
}
