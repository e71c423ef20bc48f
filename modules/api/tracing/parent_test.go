package tracing

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	otherTrace  = "1af7651916cd43dd8448eb211c80319c"
	otherParent = "00-" + otherTrace + "-b7ad6b7169203331-01"
)

func TestAParentMovesOnlyItsPhaseToAnotherTrace(t *testing.T) {
	o := annotated(parent)
	begin, end := ID(o, Begin), ID(o, End)
	SetParent(o, Begin, otherParent)
	SetParent(o, Resize(10), otherParent)
	if Parent(o, Resize(10)) != otherParent || ID(o, Resize(10)) != otherTrace {
		t.Errorf("the expansion has parent %q in trace %s", Parent(o, Resize(10)), ID(o, Resize(10)))
	}
	if ID(o, Begin) != begin || ID(o, End) != end || Parent(o, Resize(1)) != "" {
		t.Errorf("other phases have moved too: %v", o.Annotations)
	}
	if SetParent(o, End, otherParent); ID(o, End) != otherTrace || Parent(o, Resize(10)) != "" {
		t.Errorf("the deletion has not replaced the expansion: %v", o.Annotations)
	}
}

func TestAnEmptyOrMalformedParentIsNone(t *testing.T) {
	o := &metav1.ObjectMeta{}
	SetParent(o, Begin, "")
	if SetParent(o, End, ""); o.Annotations != nil {
		t.Errorf("annotations %v", o.Annotations)
	}
	if SetParent(o, End, "00-short"); Parent(o, End) != "" || ID(o, End) != "" {
		t.Errorf("%v is used", o.Annotations)
	}
}
