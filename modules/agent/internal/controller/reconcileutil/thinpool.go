package reconcileutil

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ReportThinPool records an event for each new reason of a false ThinPoolHealthy, and for its
// recovery. subject names the drive or node in it. A nil recorder records nothing.
func ReportThinPool(recorder events.EventRecorder, o runtime.Object, subject string, before, after []metav1.Condition) {
	was, is := meta.FindStatusCondition(before, v1alpha1.ConditionThinPoolHealthy), meta.FindStatusCondition(after, v1alpha1.ConditionThinPoolHealthy)
	switch {
	case recorder == nil, is == nil, was != nil && was.Reason == is.Reason:
	case is.Status == metav1.ConditionFalse:
		recorder.Eventf(o, nil, corev1.EventTypeWarning, is.Reason, "Report", "%s: %s", subject, is.Message)
	case was != nil:
		recorder.Eventf(o, nil, corev1.EventTypeNormal, is.Reason, "Report", "%s takes thin volumes again", subject)
	}
}
