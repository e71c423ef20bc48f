package explain_test

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

var serverName = identity.NFSServerName(volumeName, string(partitionUID))

// share makes the pod's node a client of a server on the storage node.
func share(s *explain.Snapshot) {
	s.Volume.Spec.CSI.VolumeHandle = "shared-" + s.Volume.Spec.CSI.VolumeHandle
	a := &s.Attachments[0]
	a.Spec.SharedVolume, a.Spec.TargetNode, a.Status.Server = s.Volume.Spec.CSI.VolumeHandle, serverName, &v1alpha1.NFSServerStatus{Node: storageNode, Since: ago(time.Minute)}
	server := component(serverName+"-0", explain.NFSServer, storageNode)
	server.Labels[v1alpha1.NFSServerLabel], server.CreationTimestamp = serverName, ago(time.Minute)
	s.Components = append(s.Components, server)
}

func TestASharedVolumeNamesItsServerAndClients(t *testing.T) {
	s := well()
	share(s)
	v := explain.Explain(*s)
	i := slices.IndexFunc(v.Steps, func(f explain.Finding) bool { return f.Boundary == explain.Access })
	if v.State != explain.OK || v.Steps[i].Message != "the NFS server on node storage-a admits consumer-a" {
		t.Errorf("got %+v", v)
	}
}

func TestTheServerOfASharedVolumeIsJudgedBeforeItsClients(t *testing.T) {
	server, next := "NFS server (pod "+serverName+"-0)", "explain -n distort-system pvc/"+serverName
	for name, tc := range map[string]broken{
		"it reports an error": {
			func(s *explain.Snapshot) { s.Attachments[0].Status.Server.Error = "no nfsd" },
			want{explain.Broken, explain.Access, v1alpha1.ReasonServerNotReady, server, time.Minute, "on node storage-a does not serve: no nfsd", next},
		},
		"the manager says why it does not start": {
			func(s *explain.Snapshot) {
				set(&s.Attachments[0].Status.Conditions, condition(v1alpha1.ConditionAccessReady, metav1.ConditionFalse, v1alpha1.ReasonServerNotReady, "no node fits", time.Minute))
			},
			want{explain.Broken, explain.Access, v1alpha1.ReasonServerNotReady, server, time.Minute, "no node fits", next},
		},
		"its pod is not ready": {
			func(s *explain.Snapshot) { s.ServerPod().Status = corev1.PodStatus{Phase: corev1.PodPending} },
			want{explain.Waiting, explain.Access, "InProgress", server, time.Minute, "the NFS server is not ready", next},
		},
		"a second node is no rival": {
			func(s *explain.Snapshot) {
				starting(s, time.Minute)
				s.Attachments[0].Spec.NodeID = "another"
			},
			want{explain.Waiting, explain.Access, "InProgress", "csi controller (pod distort-csi-controller-1)", time.Minute, "no NVMeVolumeAttachment of node consumer-a", ""},
		},
	} {
		t.Run(name, func(t *testing.T) {
			check(t, broken{func(s *explain.Snapshot) { share(s); tc.change(s) }, tc.want})
		})
	}
}
