package tracing

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// ParentAnnotation joins the work of the object's latest phase, such as an attach or a deletion, to the trace of the
// operation that began the phase.
//
//   - Annotation on: NVMePartition, Volume, VolumeMirror, Snapshot, NVMeVolumeAttachment
//   - Set by: distort-csi or distort-manager, if tracing is on
//   - Value: a `traceparent` of W3C Trace Context, a space, and the phase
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
