package whatif_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// relaying has one replicated volume, which "consumer" holds and relays to "second". Each of them has a pod.
func relaying() *gather.Inventory {
	i := world()
	i.Partitions, i.Volumes, i.Attachments, i.Pods = i.Partitions[1:], i.Volumes[1:], i.Attachments[1:], i.Pods[1:]
	p := &i.Partitions[0]
	i.Mirrors = []v1alpha1.VolumeMirror{{ObjectMeta: metav1.ObjectMeta{Name: "pvc", UID: "00000000-0000-4000-8000-000000000001"}, Status: v1alpha1.VolumeMirrorStatus{
		Holder: &v1alpha1.MirrorHolder{NodeID: "consumer", Published: true}, Replicas: []v1alpha1.Replica{{Name: p.Name, State: v1alpha1.ReplicaCurrent}},
		SecondNode: &v1alpha1.MirrorHolder{NodeID: "second", Published: true}, RelayRequest: &v1alpha1.RelayRequest{ID: "id"},
	}}}
	h := i.Mirrors[0].VolumeHandle().String()
	p.Annotations, i.Volumes[0].Spec.CSI.VolumeHandle = map[string]string{v1alpha1.ReplicaOfAnnotation: h}, h
	lone := i.Pods[0].DeepCopy()
	lone.Name, lone.Spec.NodeName, lone.OwnerReferences = "lone", "second", nil
	i.Pods = append(i.Pods, *lone)
	return i
}

func TestADrainShowsBothNodesOfAReplicatedVolume(t *testing.T) {
	const onHolder, onSecond = "used demo/two [demo/web]: stops", "used demo/two [demo/lone]: stops"
	for name, tc := range map[string]struct {
		node              string
		change            func(*gather.Inventory)
		volumes, refusals []string
	}{
		"the holder": {
			"consumer", func(*gather.Inventory) {},
			[]string{onHolder, "served demo/two [demo/lone]: I/O pauses while node second takes the volume over"}, []string{"VolumeMirror pvc: is relayed by this node"},
		},
		"the holder before a relay is requested": {"consumer", func(i *gather.Inventory) { i.Mirrors[0].Status.RelayRequest = nil }, []string{onHolder}, nil},
		"the second node":                        {"second", func(*gather.Inventory) {}, []string{onSecond}, []string{"Pod demo/lone: has no controller"}},
		"a second node that still has its own attachment": {
			"second", func(i *gather.Inventory) {
				i.Attachments = append(i.Attachments, i.Attachments[0])
				i.Attachments[1].Spec.NodeID = "second"
			},
			[]string{onSecond}, []string{"Pod demo/lone: has no controller"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			i := relaying()
			tc.change(i)
			plan, err := drain(tc.node)(i)
			if err != nil {
				t.Fatal(err)
			}
			volumes, refusals := linesOf(plan)
			say(t, "volumes", volumes, tc.volumes)
			say(t, "refusals", refusals, tc.refusals)
		})
	}
}
