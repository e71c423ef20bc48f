package reconcileutil

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// SetRetained sets condition Retained while an object's deletion is not confirmed, and removes it
// otherwise.
func SetRetained(o client.Object, conditions *[]metav1.Condition) {
	if !v1alpha1.Retained(o) {
		meta.RemoveStatusCondition(conditions, v1alpha1.ConditionRetained)
		return
	}
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: v1alpha1.ConditionRetained, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonDeletionNotConfirmed,
		Message: whyRetained(o), ObservedGeneration: o.GetGeneration(),
	})
}

// ReportRetained records an event when the object is retained and its conditions did not say so.
func ReportRetained(recorder events.EventRecorder, o client.Object, before []metav1.Condition) {
	if v1alpha1.Retained(o) && meta.FindStatusCondition(before, v1alpha1.ConditionRetained) == nil {
		recorder.Eventf(o, nil, corev1.EventTypeWarning, v1alpha1.ReasonDeletionNotConfirmed, "Delete", "%s", whyRetained(o))
	}
}

func whyRetained(o client.Object) string {
	kept, confirm := "its data is kept and stays usable", "destroy the data"
	if _, ok := o.(*v1alpha1.NVMeVolumeAttachment); ok {
		kept, confirm = "the node keeps its access", "fence the node"
	}
	return fmt.Sprintf("the CSI driver created this object and did not delete it, so %s; to %s, annotate it with %s=%s",
		kept, confirm, v1alpha1.ConfirmDeleteAnnotation, o.GetUID())
}

// DeletionChanged passes the events in which a deletion is confirmed, or an administrator abandons
// the data on a missing drive or pool.
func DeletionChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return v1alpha1.Deleting(e.ObjectOld) != v1alpha1.Deleting(e.ObjectNew) ||
			e.ObjectOld.GetAnnotations()[v1alpha1.AbandonDataAnnotation] != e.ObjectNew.GetAnnotations()[v1alpha1.AbandonDataAnnotation]
	}}
}

// Abandoned reports whether an administrator has given up the object's data, should its drive or
// pool be missing.
func Abandoned(o client.Object) bool {
	return o.GetAnnotations()[v1alpha1.AbandonDataAnnotation] == string(o.GetUID())
}
