package mirror

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// maxNote is the API server's limit for the message of an event, in bytes.
const maxNote = 1024

// reportReplication records an event when the condition Replicated has changed.
func (r *Reconciler) reportReplication(ctx context.Context, p *plan, base *v1alpha1.VolumeMirror) {
	before := meta.FindStatusCondition(base.Status.Conditions, v1alpha1.ConditionReplicated)
	now := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReplicated)
	if now == nil || before == nil && now.Status == metav1.ConditionTrue || before != nil && before.Message == now.Message {
		return
	}
	kind := corev1.EventTypeWarning
	if now.Reason == v1alpha1.ReasonReplicated || now.Reason == v1alpha1.ReasonRebuilding {
		kind = corev1.EventTypeNormal
	}
	r.record(ctx, p.VolumeMirror, kind, now.Reason, now.Message)
}

// reportMigration records an event when the reason of the condition Migrating has changed.
func (r *Reconciler) reportMigration(ctx context.Context, p *plan, base *v1alpha1.VolumeMirror) {
	before := meta.FindStatusCondition(base.Status.Conditions, v1alpha1.ConditionMigrating)
	switch now := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionMigrating); {
	case now == nil, before != nil && before.Reason == now.Reason:
	case now.Reason == v1alpha1.ReasonNoDestination, now.Reason == v1alpha1.ReasonRestartRequired, now.Reason == v1alpha1.ReasonUnreadable:
		r.record(ctx, p.VolumeMirror, corev1.EventTypeWarning, now.Reason, now.Message)
	default:
		r.record(ctx, p.VolumeMirror, corev1.EventTypeNormal, now.Reason, now.Message)
	}
}

// record puts an event on a volume and on its claim.
func (r *Reconciler) record(ctx context.Context, v v1alpha1.Slice, kind, reason, message string) {
	regarding := []runtime.Object{v}
	claims, _ := r.Bindings.Claims(ctx, v) // fails only before the cache has started
	for _, claim := range claims {
		regarding = append(regarding, claim)
	}
	for _, o := range regarding {
		r.Recorder.Eventf(o, nil, kind, reason, "Replicate", "%s", strings.ToValidUTF8(message[:min(len(message), maxNote)], ""))
	}
}
