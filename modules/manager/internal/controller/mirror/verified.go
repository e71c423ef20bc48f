package mirror

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// setVerified repeats the last verification. A difference stays until the next one, also if a replica is replaced:
// the new one may be a copy of the wrong data.
func (p *plan) setVerified() {
	switch v := p.Status.Verification; {
	case v == nil, v.Error != "" && v.DifferentBytes == 0 && p.Spec.Replicas < 2: // no later comparison would end that state
		meta.RemoveStatusCondition(&p.Status.Conditions, v1alpha1.ConditionVerified)
	case v.DifferentBytes > 0:
		message := fmt.Sprintf("the replicas differ in %s; see kubectl distort repair %s", capacity.Text(v.DifferentBytes), p.Name)
		if len(v.Files) > 0 {
			const named = 3
			message += "; files: " + strings.Join(v.Files[:min(len(v.Files), named)], ", ")
		}
		p.set(v1alpha1.ConditionVerified, false, v1alpha1.ReasonReplicasDiffer, message)
	case v.Error != "":
		meta.SetStatusCondition(&p.Status.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionVerified, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonVerificationFailed,
			Message: "the replicas were not compared: " + v.Error, ObservedGeneration: p.Generation, LastTransitionTime: metav1.NewTime(p.now),
		})
	case v.DiscardedBytes > 0:
		p.set(v1alpha1.ConditionVerified, true, v1alpha1.ReasonReplicasEqual,
			fmt.Sprintf("the replicas are equal, except for %s that only some have blank, as a discard can leave it", capacity.Text(v.DiscardedBytes)))
	default:
		p.set(v1alpha1.ConditionVerified, true, v1alpha1.ReasonReplicasEqual, "the replicas are equal")
	}
}

// indispensable reports whether a replica may be the only one with the right data. It then stays until the repair.
func (p *plan) indispensable(r *v1alpha1.Replica) bool {
	v := p.Status.Verification
	if v == nil || v.DifferentBytes == 0 || r.Name == v.Outlier {
		return false
	}
	compared := slices.DeleteFunc(p.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return !slices.Contains(v.Replicas, r.Name) })
	return len(compared) > 1 && slices.Contains(compared, r)
}

// reportVerification records an event when the condition Verified has got another message, unless all is well.
func (r *Reconciler) reportVerification(ctx context.Context, p *plan, base *v1alpha1.VolumeMirror) {
	before := meta.FindStatusCondition(base.Status.Conditions, v1alpha1.ConditionVerified)
	now := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionVerified)
	if now != nil && now.Status != metav1.ConditionTrue && (before == nil || before.Message != now.Message) {
		r.record(ctx, p.VolumeMirror, corev1.EventTypeWarning, now.Reason, now.Message)
	}
}
