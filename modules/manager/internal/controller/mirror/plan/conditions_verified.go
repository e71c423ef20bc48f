package plan

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// maxNamedFiles is how many of the files that differ the condition Verified names.
const maxNamedFiles = 3

// setVerified repeats the last verification. A difference stays until the next verification, also if a replica is
// replaced: the new replica may be a copy of the wrong data.
func (p conditionPhases) setVerified() {
	m := p.volume.Mirror
	last := m.Status.Verification
	switch {
	case last == nil:
		p.unset(v1alpha1.ConditionVerified)
	case last.DifferentBytes > 0:
		p.set(v1alpha1.ConditionVerified, metav1.ConditionFalse, v1alpha1.ReasonReplicasDiffer, describeDifference(m.Name, last))
	case last.Error != "" && m.Spec.Replicas < 2:
		// No later comparison would end the state Unknown.
		p.unset(v1alpha1.ConditionVerified)
	case last.Error != "":
		p.set(v1alpha1.ConditionVerified, metav1.ConditionUnknown, v1alpha1.ReasonVerificationFailed, "the replicas were not compared: "+last.Error)
	case last.DiscardedBytes > 0:
		message := fmt.Sprintf("the replicas are equal, except for %s that only some have blank, as a discard can leave it", capacity.Text(last.DiscardedBytes))
		p.set(v1alpha1.ConditionVerified, metav1.ConditionTrue, v1alpha1.ReasonReplicasEqual, message)
	default:
		p.set(v1alpha1.ConditionVerified, metav1.ConditionTrue, v1alpha1.ReasonReplicasEqual, "the replicas are equal")
	}
}

func describeDifference(mirror string, last *v1alpha1.Verification) string {
	message := fmt.Sprintf("the replicas differ in %s; see kubectl distort repair %s", capacity.Text(last.DifferentBytes), mirror)
	if len(last.Files) == 0 {
		return message
	}
	named := last.Files[:min(len(last.Files), maxNamedFiles)]
	return message + "; files: " + strings.Join(named, ", ")
}
