package whatif_test

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
)

// sharing has one shared volume on storage-b. Its server runs on "consumer", and its pods there and on "client".
func sharing(replicated bool) *gather.Inventory {
	const uid = "00000000-0000-4000-8000-000000000001"
	i := world()
	i.Partitions, i.Volumes, i.Attachments, i.Pods = i.Partitions[1:], i.Volumes[1:], i.Attachments[1:], i.Pods[1:]
	p := &i.Partitions[0]
	p.UID, i.Attachments[0].Spec.VolumeRef.UID = uid, uid
	h := v1alpha1.HandleOf(p)
	if replicated {
		i.Mirrors = []v1alpha1.VolumeMirror{{ObjectMeta: metav1.ObjectMeta{Name: "pvc", UID: uid}, Status: v1alpha1.VolumeMirrorStatus{
			Holder: &v1alpha1.MirrorHolder{NodeID: "consumer", Published: true}, Replicas: []v1alpha1.Replica{{Name: p.Name, State: v1alpha1.ReplicaCurrent}},
		}}}
		h = i.Mirrors[0].VolumeHandle()
		p.Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: h.String()}
	}
	p.Status.VolumeHandle, h.Shared = h.String(), true
	server := identity.NFSServerName(h.Name, h.UID)

	i.Volumes = append(i.Volumes, *i.Volumes[0].DeepCopy())
	own := &i.Volumes[0].Spec
	own.ClaimRef, own.CSI.VolumeAttributes = &corev1.ObjectReference{Namespace: "d", Name: server}, map[string]string{v1alpha1.NFSServerLabel: "true"}
	own.CSI.VolumeHandle, i.Volumes[1].Spec.CSI.VolumeHandle = h.Plain().String(), h.String()

	lone := i.Pods[0].DeepCopy()
	lone.Name, lone.Spec.NodeName, lone.OwnerReferences = "lone", "client", nil
	i.Pods = append(i.Pods, *lone, corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "d", Name: server + "-0", Labels: map[string]string{v1alpha1.NFSServerLabel: server}, OwnerReferences: i.Pods[0].OwnerReferences},
		Spec:       corev1.PodSpec{NodeName: "consumer"},
	})
	for _, node := range []string{"consumer", "client"} {
		i.Attachments = append(i.Attachments, v1alpha1.NVMeVolumeAttachment{Spec: v1alpha1.NVMeVolumeAttachmentSpec{SharedVolume: h.String(), TargetNode: server, NodeID: node}})
	}
	return i
}

func TestASharedVolumeIsShownByItsUsersClaim(t *testing.T) {
	const client = "stops, and starts elsewhere as another client"
	for name, tc := range map[string]struct {
		ask               func(*gather.Inventory) (*whatif.Plan, error)
		volumes, refusals []string
	}{
		"the server's node": {
			drain("consumer"), []string{"served demo/two [demo/web demo/lone]: I/O pauses while the NFS server moves", "used demo/two [demo/web]: " + client},
			[]string{"NVMeVolumeAttachment d/att-two: cannot be revoked"},
		},
		// No agent is needed to fence a client.
		"a client's node":  {drain("client"), []string{"used demo/two [demo/lone]: " + client}, []string{"Pod demo/lone: has no controller"}},
		"the storage node": {upgrade("storage-b"), []string{"stored demo/two [demo/web demo/lone]: none"}, nil},
	} {
		for _, replicated := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, replicated %t", name, replicated), func(t *testing.T) {
				i := sharing(replicated)
				heard(i, "storage-b", time.Minute)
				plan, err := tc.ask(i)
				if err != nil {
					t.Fatal(err)
				}
				volumes, refusals := linesOf(plan)
				say(t, "volumes", volumes, tc.volumes)
				say(t, "refusals", refusals, tc.refusals)
			})
		}
	}
}
