package kubectl_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

// sharedVolume has its server and its only client on the node of its pod. The attachment of its volume is the server's.
type sharedVolume struct {
	*volume
	client    *v1alpha1.NVMeVolumeAttachment
	serverPod *corev1.Pod
}

func newSharedVolume(t *testing.T, namespace, name string) sharedVolume {
	t.Helper()
	v := newVolume(t, namespace, name)
	h := v1alpha1.HandleOf(v.partition)
	h.Shared = true
	serverName := identity.NFSServerName(h.Name, h.UID)
	own := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: serverName}, Spec: *v.pv.Spec.DeepCopy()}
	own.Spec.ClaimRef, own.Spec.CSI.VolumeAttributes = &corev1.ObjectReference{Namespace: driverNamespace, Name: serverName}, map[string]string{v1alpha1.NFSServerLabel: "true"}
	claim := newClaim(driverNamespace, serverName, "", corev1.ClaimBound)
	claim.Labels, claim.Spec.VolumeName = map[string]string{v1alpha1.NFSServerLabel: serverName}, serverName
	pod := component(serverName+"-0", explain.NFSServer, consumer).(*corev1.Pod)
	pod.Labels[v1alpha1.NFSServerLabel], pod.Spec.Volumes = serverName, newPod("", "", "", serverName, "").Spec.Volumes
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: serverName, UID: "set", Controller: new(true)}}

	drop(t, v.pv)
	v.pv = &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: v.pv.Name}, Spec: v.pv.Spec}
	v.pv.Spec.CSI.VolumeHandle = h.String()
	a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: driverNamespace, Name: "client"}, Spec: v.attachment.Spec, Status: *v.attachment.Status.DeepCopy()}
	a.Spec.VolumeRef = v1alpha1.VolumeReference{Kind: v1alpha1.KindSharedVolume, Name: serverName, UID: types.UID(v1alpha1.AttachedUID(h))}
	a.Spec.SharedVolume, a.Spec.TargetNode, a.Status.Server = h.String(), serverName, &v1alpha1.NFSServerStatus{Node: consumer, Since: metav1.Now()}
	va := &storagev1.VolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Name: detach.AttachmentName(h, consumer)},
		Spec:       storagev1.VolumeAttachmentSpec{Attacher: v1alpha1.DriverName, NodeName: consumer, Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &v.pv.Name}},
	}
	create(t, own, claim, pod, v.pv, a, va)
	va.Status.Attached = true
	update(t, va)
	return sharedVolume{v, a, pod}
}

func TestASharedVolumeIsShownAsOneClaim(t *testing.T) {
	ns := namespaceOf(t)
	v, term := newSharedVolume(t, ns, "data"), open(t, server.viewer)
	term.run(t, "explain", "-n", ns, "pvc/data").ended(t, 0, "the NFS server on node consumer-a admits consumer-a")
	term.run(t, "volumes").ended(t, 0, "SERVER", "CLIENTS")
	term.run(t, "explain", "--all").ended(t, 0, "all 1 volumes are well")
	for _, args := range [][]string{{"volumes"}, {"what-if", "drain-node", consumer}} {
		if r := term.run(t, args...); !strings.Contains(r.out, ns+"/data") || strings.Contains(r.out, v.client.Spec.TargetNode) {
			t.Errorf("%v must show the user's claim, and not the server's:\n%s%s", args, r.out, r.errOut)
		}
	}
	listed := func(health string) {
		t.Helper()
		var all []overview.Entry
		term.run(t, "volumes", "-o", "json").decode(t, &all)
		if len(all) != 1 || all[0].Health != health || !cmp.Equal(all[0].Shared, &overview.Shared{Server: consumer, Clients: []string{consumer}}) {
			t.Errorf("got %+v, want one volume that is %s", all, health)
		}
	}
	listed(overview.Healthy)
	v.client.Status.Server.Error = "its volume fails"
	update(t, v.client)
	listed(v1alpha1.ReasonServerNotReady)
	v.partition.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionProvisioned, metav1.ConditionFalse, v1alpha1.ReasonDataLoss, "")}
	update(t, v.partition)
	listed(v1alpha1.ReasonDataLoss)
}

func TestPruneKeepsAVolumeThatHasOnlyClients(t *testing.T) {
	v, term := newSharedVolume(t, namespaceOf(t), "data"), open(t, server.admin)
	for _, o := range []client.Object{v.pv, v.claim, v.attachment} {
		drop(t, o)
	}
	term.ahead = binding.Grace
	term.run(t, "prune", "--apply", v.partition.Name).ended(t, 2, "it is attached to node "+consumer)
}

func TestForceDetachTakesTheServerFromTheNodeToo(t *testing.T) {
	ns := namespaceOf(t)
	v, term := newSharedVolume(t, ns, "data"), open(t, server.admin)
	term.run(t, "force-detach", "-n", ns, "data", "--apply").ended(t, 0, "Pod app-data is deleted", "NFS server is on that node")
	term.requests = nil // it has written
	for _, pod := range []*corev1.Pod{v.pod, v.serverPod} {
		if err := server.client.Get(t.Context(), client.ObjectKeyFromObject(pod), pod); err != nil || pod.DeletionTimestamp == nil {
			t.Errorf("pod %s is not being deleted: %v", pod.Name, err)
		}
	}
	h := v.client.VolumeHandle()
	for _, name := range []string{detach.AttachmentName(h, consumer), detach.AttachmentName(h.Plain(), consumer)} {
		if err := server.client.Get(t.Context(), client.ObjectKey{Name: name}, &storagev1.VolumeAttachment{}); !apierrors.IsNotFound(err) {
			t.Errorf("VolumeAttachment %s is not deleted: %v", name, err)
		}
	}
}
