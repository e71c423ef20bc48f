package tracing

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// ParentAnnotation names the span that has begun the object's latest phase: a traceparent, a blank and the phase.
// It joins the work on replicas and their attachments to the trace of the operation on their volume.
const ParentAnnotation = "storage.distort.io/phase-traceparent"

// Parent is the traceparent of the span below which the work of a phase belongs. It is "" if the object names
// none for this phase.
func Parent(o metav1.Object, phase Phase) string {
	if phase == Begin {
		return Traceparent(o)
	}
	traceparent, of, _ := strings.Cut(o.GetAnnotations()[ParentAnnotation], " ")
	if Phase(of) != phase {
		return ""
	}
	return checked(traceparent)
}

// SetParent stores what Parent returns. That of Begin is set only once. That of a later phase replaces the
// one of any other later phase.
func SetParent(o metav1.Object, phase Phase, traceparent string) {
	switch {
	case traceparent == "":
	case phase == Begin:
		Carrier{o}.Set("traceparent", traceparent)
	default:
		o.SetAnnotations(labels.Merge(o.GetAnnotations(), labels.Set{ParentAnnotation: traceparent + " " + string(phase)}))
	}
}
