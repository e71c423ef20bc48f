package mirror

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// maxNote is the API server's limit for the message of an event, in bytes.
const maxNote = 1024

// reporter records events on volumes and on their claims.
type reporter struct {
	recorder events.EventRecorder
	bindings *binding.Cache
}

func (r *Reconciler) reporter() reporter {
	return reporter{recorder: r.Recorder, bindings: r.Bindings}
}

// reportConditions records an event for each change of a condition that deserves one.
func (r reporter) reportConditions(ctx context.Context, m, before *v1alpha1.VolumeMirror) {
	rules := []struct {
		conditionType string
		event         func(was, is *metav1.Condition) (eventType string, due bool)
	}{
		{v1alpha1.ConditionReplicated, replicationEvent},
		{v1alpha1.ConditionMigrating, migrationEvent},
		{v1alpha1.ConditionVerified, verificationEvent},
		{v1alpha1.ConditionRetained, retentionEvent},
	}
	for _, rule := range rules {
		was := meta.FindStatusCondition(before.Status.Conditions, rule.conditionType)
		is := meta.FindStatusCondition(m.Status.Conditions, rule.conditionType)
		if is == nil {
			continue
		}
		if eventType, due := rule.event(was, is); due {
			r.record(ctx, m, eventType, is.Reason, is.Message)
		}
	}
}

// replicationEvent asks for an event when the message of the condition Replicated has changed, unless the condition
// begins as True. The earlier condition may be nil.
func replicationEvent(was, is *metav1.Condition) (eventType string, due bool) {
	switch {
	case was == nil && is.Status == metav1.ConditionTrue:
		return "", false
	case was != nil && was.Message == is.Message:
		return "", false
	case is.Reason == v1alpha1.ReasonReplicated, is.Reason == v1alpha1.ReasonRebuilding:
		return corev1.EventTypeNormal, true
	}
	return corev1.EventTypeWarning, true
}

// migrationEvent asks for an event when the reason of the condition Migrating has changed. The earlier condition may be nil.
func migrationEvent(was, is *metav1.Condition) (eventType string, due bool) {
	if was != nil && was.Reason == is.Reason {
		return "", false
	}
	switch is.Reason {
	case v1alpha1.ReasonNoDestination, v1alpha1.ReasonRestartRequired, v1alpha1.ReasonUnreadable:
		return corev1.EventTypeWarning, true
	}
	return corev1.EventTypeNormal, true
}

// verificationEvent asks for an event when the message of the condition Verified has changed, unless all is well.
// The earlier condition may be nil.
func verificationEvent(was, is *metav1.Condition) (eventType string, due bool) {
	unchanged := was != nil && was.Message == is.Message
	if unchanged || is.Status == metav1.ConditionTrue {
		return "", false
	}
	return corev1.EventTypeWarning, true
}

// retentionEvent asks for an event when the condition Retained appears. The earlier condition may be nil.
func retentionEvent(was, _ *metav1.Condition) (eventType string, due bool) {
	return corev1.EventTypeWarning, was == nil
}

// reportStaying tells the claim why its volume does not follow its pod. The recorder merges the repetitions. It could not
// do so for events on a mirror, whose resource version keeps changing.
func (r reporter) reportStaying(ctx context.Context, volume v1alpha1.Slice, following view.Following) {
	if following.Refusal != "" {
		r.recordOn(r.claimsOf(ctx, volume), corev1.EventTypeNormal, v1alpha1.ReasonNoDestination, following.Refusal)
	}
}

// record puts an event on a volume and on its claim.
func (r reporter) record(ctx context.Context, volume v1alpha1.Slice, eventType, reason, message string) {
	r.recordOn(append([]runtime.Object{volume}, r.claimsOf(ctx, volume)...), eventType, reason, message)
}

func (r reporter) claimsOf(ctx context.Context, volume v1alpha1.Slice) (objects []runtime.Object) {
	claims, _ := r.bindings.Claims(ctx, volume) // Claims fails only before the cache has started.
	for _, claim := range claims {
		objects = append(objects, claim)
	}
	return objects
}

func (r reporter) recordOn(regarding []runtime.Object, eventType, reason, message string) {
	note := strings.ToValidUTF8(message[:min(len(message), maxNote)], "")
	for _, o := range regarding {
		r.recorder.Eventf(o, nil, eventType, reason, "Replicate", "%s", note)
	}
}
