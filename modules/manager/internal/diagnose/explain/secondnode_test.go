package explain_test

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

const holder = "consumer-b"

// relayed makes the pod's node the second node of a volume that another node holds and relays.
func relayed(s *explain.Snapshot) {
	s.Partition.Spec.AccessMode, s.Attachments[0].Spec.NodeID = v1alpha1.ReadWriteMany, holder
	s.Components = append(s.Components, component("distort-csi-node-2", explain.CSINode, holder))
	s.Mirror = &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: volumeName}, Status: v1alpha1.VolumeMirrorStatus{
		Holder:       &v1alpha1.MirrorHolder{NodeID: holder, Published: true},
		SecondNode:   &v1alpha1.MirrorHolder{NodeID: consumer, Published: true},
		RelayRequest: &v1alpha1.RelayRequest{ID: "now", Connected: true},
		Relay:        &v1alpha1.Relay{ID: "now", Portal: v1alpha1.Portal{Address: "fd00::2", Port: 4430}},
	}}
}

func TestAPodOnTheSecondNodeIsWell(t *testing.T) {
	for want, change := range map[string]func(*explain.Snapshot){
		"node consumer-a is connected through node consumer-b": func(*explain.Snapshot) {},
		// The volume has got its mirror while both nodes used it.
		"node consumer-a is connected": func(s *explain.Snapshot) {
			s.Attachments = append(s.Attachments, well().Attachments...)
			s.Mirror.Status.RelayRequest, s.Mirror.Status.Relay = nil, nil
		},
	} {
		s := well()
		relayed(s)
		change(s)
		onHolder, attached := s.Pods[0].DeepCopy(), s.VolumeAttachments[0].DeepCopy()
		onHolder.Spec.NodeName, attached.Spec.NodeName = holder, holder
		s.Pods, s.VolumeAttachments = append(s.Pods, *onHolder), append(s.VolumeAttachments, *attached)
		v := explain.Explain(*s)
		i := slices.IndexFunc(v.Steps, func(f explain.Finding) bool { return f.Boundary == explain.Connection })
		if v.State != explain.OK || v.Steps[i].Message != want {
			t.Errorf("got %+v, want %q", v, want)
		}
	}
}

func TestASecondNodeAndAThirdAreToldWhatTheyWaitFor(t *testing.T) {
	const (
		ownPlugin     = "csi node on node consumer-a (pod distort-csi-node-1)"
		holdersPlugin = "csi node on node consumer-b (pod distort-csi-node-2)"
	)
	for name, tc := range map[string]broken{
		"no request yet": {
			func(s *explain.Snapshot) { starting(s, time.Minute); s.Mirror.Status.RelayRequest = nil },
			want{explain.Waiting, explain.Connection, "InProgress", ownPlugin, time.Minute, "has not asked node consumer-b", "logs"},
		},
		"no answer": {
			func(s *explain.Snapshot) { starting(s, time.Minute); s.Mirror.Status.Relay = nil },
			want{explain.Waiting, explain.Connection, "InProgress", holdersPlugin, time.Minute, "node consumer-b has not begun to relay", "logs distort-csi-node-2"},
		},
		"the answer to an earlier request": {
			func(s *explain.Snapshot) { s.Mirror.Status.Relay = &v1alpha1.Relay{ID: "earlier", Error: "outdated"} },
			want{explain.Waiting, explain.Connection, "InProgress", holdersPlugin, 0, "has not begun to relay", "logs"},
		},
		"the holder's plugin does not run": {
			func(s *explain.Snapshot) {
				s.Mirror.Status.Relay = nil
				s.Components[len(s.Components)-1].Status = corev1.PodStatus{Phase: corev1.PodPending}
			},
			want{explain.Broken, explain.Connection, "NotRunning", holdersPlugin, 0, "has not begun to relay", "logs"},
		},
		"the relay has an error": {
			func(s *explain.Snapshot) { s.Mirror.Status.Relay.Error = "address already in use" },
			want{explain.Broken, explain.Connection, "RelayFailed", holdersPlugin, 0, "to node consumer-a: address already in use", "logs"},
		},
		"the connection is lost": {
			func(s *explain.Snapshot) { s.Mirror.Status.RelayRequest.Connected = false },
			want{explain.Waiting, explain.Connection, "InProgress", ownPlugin, 0, "relay of node consumer-b at [fd00::2]:4430", "logs"},
		},
		"a handover": {
			func(s *explain.Snapshot) { s.Mirror.Status.Holder.Releasing = true },
			want{explain.Waiting, explain.Connection, "InProgress", "manager (pod distort-manager-1)", 0, "takes the volume over from node consumer-b", "logs"},
		},
		"lost write caches": {
			func(s *explain.Snapshot) { s.Mirror.Status.LostCaches = 1 },
			want{explain.Broken, explain.Connection, "LostWrites", "user", 0, "until its pods are restarted", "describe pvc"},
		},
		"the second node is being fenced": {
			func(s *explain.Snapshot) { s.Mirror.Status.SecondNode.Releasing = true },
			want{explain.Waiting, explain.Access, "InProgress", holdersPlugin, 0, "access of node consumer-a is being withdrawn", "logs"},
		},
		"a third node": {
			func(s *explain.Snapshot) { starting(s, time.Minute).Spec.NodeName = "consumer-c" },
			want{explain.Waiting, explain.Access, "HeldByTwoNodes", "user", time.Minute, "waits until node consumer-b or node consumer-a gives the volume up", "describe pvc"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			check(t, broken{func(s *explain.Snapshot) { relayed(s); tc.change(s) }, tc.want})
		})
	}
}
