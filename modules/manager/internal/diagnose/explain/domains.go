package explain

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
)

// withDomains adds to the finding on a volume's placement that a domain of its PersistentVolume no longer
// reaches it. That is a failure only for a pod in that domain which has not mounted the volume.
func withDomains(judge func(*Snapshot) Finding) func(*Snapshot) Finding {
	return func(s *Snapshot) Finding {
		f := judge(s)
		if f.State != OK {
			return f
		}
		for i := range s.StorageNodes {
			owner := &s.StorageNodes[i]
			lost := s.Network.Lost(s.Volume, owner)
			if len(lost) == 0 {
				continue
			}
			e := Evidence{
				Object: name(KindOwner, "", owner.Name), Reason: "DomainUnreachable",
				Message: fmt.Sprintf("storage node %s is not reachable from %s, where pods of the volume may run", owner.Name, network.Text(lost)),
			}
			if slices.ContainsFunc(s.consumers(), func(pod *corev1.Pod) bool {
				n := s.node(pod.Spec.NodeName)
				return n != nil && !mounted(pod) && slices.Contains(lost, v1alpha1.DomainName(n.Labels[s.Network.Key()]))
			}) {
				f = broken(Owner{Component: User}, e.Message+"; add that to its spec.reachableFrom, migrate the volume, or run the pod elsewhere", e)
				f.Next = "kubectl edit storagenode " + owner.Name
				return f
			}
			f.Evidence = append(f.Evidence, e)
			if f.Note == "" {
				f.Note = e.Message
			}
		}
		return f
	}
}
