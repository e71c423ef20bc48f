package explain

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// ServerName is that of the objects of the volume's NFS server. It is false unless the volume is shared.
func (s *Snapshot) ServerName() (string, bool) {
	h, _ := pvhandle.Attached(s.Volume)
	if !h.Shared {
		return "", false
	}
	return identity.NFSServerName(h.Name, h.UID), true
}

// ServerPod is the pod of a shared volume's NFS server, or nil.
func (s *Snapshot) ServerPod() *corev1.Pod {
	server, shared := s.ServerName()
	i := slices.IndexFunc(s.Components, func(p corev1.Pod) bool { return p.Labels[v1alpha1.NFSServerLabel] == server })
	if !shared || i < 0 {
		return nil
	}
	return &s.Components[i]
}

// admitter is who answers an attachment.
func admitter(a *v1alpha1.NVMeVolumeAttachment) Owner {
	if a.IsClient() {
		return Owner{Component: NFSServer}
	}
	return Owner{Component: Agent, Node: a.Spec.TargetNode}
}

// withServer judges the NFS server of a shared volume before the access of its clients, and names it when all is well.
func withServer(judge func(*Snapshot) Finding) func(*Snapshot) Finding {
	return func(s *Snapshot) Finding {
		server, shared := s.ServerName()
		if !shared || len(s.Attachments) == 0 {
			return judge(s)
		}
		if f := s.serverFailure(); f != nil {
			f.Next = fmt.Sprintf("kubectl distort explain -n %s pvc/%s", s.Namespace, server)
			return *f
		}
		f := judge(s)
		if running := s.Attachments[0].Status.Server; f.State == OK && running != nil {
			var nodes []string
			for i := range s.Attachments {
				nodes = append(nodes, s.Attachments[i].Spec.NodeID)
			}
			slices.Sort(nodes)
			f.Message = fmt.Sprintf("the NFS server on node %s admits %s", running.Node, strings.Join(nodes, ", "))
		}
		return f
	}
}

// serverFailure is nil while the server serves, and while nobody has said that it does not.
func (s *Snapshot) serverFailure() *Finding {
	owner := Owner{Component: NFSServer}
	for i := range s.Attachments {
		a := &s.Attachments[i]
		object := name(KindAttachment, a.Namespace, a.Name)
		if status := a.Status.Server; status != nil && status.Error != "" {
			evidence := Evidence{Object: object, Reason: v1alpha1.ReasonServerNotReady, Message: status.Error, Since: at(status.Since.Time)}
			return new(broken(owner, fmt.Sprintf("the NFS server on node %s does not serve: %s", status.Node, status.Error), evidence))
		}
		if e := falseCondition(object, a.Status.Conditions, v1alpha1.ConditionAccessReady); e != nil && e.Reason == v1alpha1.ReasonServerNotReady {
			return new(brokenBy(owner, e))
		}
	}
	pod := s.ServerPod()
	switch {
	case s.unreadable(KindComponent), pod != nil && PodReady(pod):
		return nil
	case pod == nil:
		return new(s.waiting(owner, s.Attachments[0].CreationTimestamp.Time, "the NFS server has no pod"))
	}
	_, problem := PodProblem(pod)
	return new(s.waiting(owner, pod.CreationTimestamp.Time, "the NFS server is not ready: "+problem))
}
