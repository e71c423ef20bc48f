package explain

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Representative is the replica by which the other boundaries of a replicated volume are judged: one that
// serves it if there is such, or the one that its creation waits for. It is empty without replicas.
func Representative(m *v1alpha1.VolumeMirror) string {
	all := m.Status.Replicas
	for _, fits := range []func(v1alpha1.Replica) bool{
		func(r v1alpha1.Replica) bool { return !m.IsCarved() && r.Node == "" },
		func(r v1alpha1.Replica) bool { return r.State == v1alpha1.ReplicaCurrent && r.AwaySince == nil },
		func(r v1alpha1.Replica) bool { return r.State == v1alpha1.ReplicaCurrent },
		func(v1alpha1.Replica) bool { return true },
	} {
		if i := slices.IndexFunc(all, fits); i >= 0 {
			return all[i].Name
		}
	}
	return ""
}

// withReplicas adds to the finding on a replicated volume's placement how its replicas are.
func withReplicas(judge func(*Snapshot) Finding) func(*Snapshot) Finding {
	return func(s *Snapshot) Finding {
		f, m := judge(s), s.Mirror
		if m == nil {
			return f
		}
		object := NameOf(m)
		if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionExported); c != nil && c.Reason == v1alpha1.ReasonCopying {
			return Finding{State: Waiting, Reason: c.Reason, Message: c.Message, Owner: &Owner{Component: Manager}, Next: "kubectl get volumemirror --watch " + m.Name}
		}
		switch e := falseCondition(object, m.Status.Conditions, v1alpha1.ConditionReplicated); {
		case e != nil && e.Reason == v1alpha1.ReasonNoCurrentReplica:
			f = broken(Owner{Component: User}, e.Message, *e)
			f.Next = "kubectl distort use-replica " + m.Name
		case e != nil && e.Reason == v1alpha1.ReasonTooFewReplicas:
			f = broken(Owner{Component: Manager}, e.Message, *e)
			f.Next = "kubectl describe volumemirror " + m.Name
		case e != nil:
			f.Note, f.Evidence = e.Message, append(f.Evidence, *e)
		case f.State == OK && meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReplicated):
			f.Message = fmt.Sprintf("%s replicas are current; one is %s", m.Status.Current, f.Message)
		}
		return f
	}
}
