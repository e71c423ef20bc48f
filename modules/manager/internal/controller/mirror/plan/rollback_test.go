package plan_test

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/mirrortest"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

func TestOutdatedStatesOfReplicasAreNotBelieved(t *testing.T) {
	later := mirrortest.New(current, stale)
	for _, change := range later.Changes() {
		later.With(change.Object.GetName(), func(f *view.Facts) { f.Object = change.Object.(v1alpha1.Slice) })
	}
	for name, want := range map[string]bool{"a": true, "b": false} {
		v := later.Partition(name)
		if v1alpha1.TimeIn(v, v1alpha1.AheadSinceAnnotation).Equal(mirrortest.Start) != want {
			t.Errorf("replica %s has %v", name, v.Annotations)
		}
	}

	p := mirrortest.New(current, current)
	v1alpha1.SetTimeIn(p.Partition("a"), v1alpha1.RolledBackAnnotation, mirrortest.Start.AddDate(1, 0, 0))
	p.Expect(t, "a=Current, b=Current, Replicated")
	v1alpha1.SetTimeIn(p.Partition("a"), v1alpha1.RolledBackAnnotation, mirrortest.Start)
	p.Expect(t, "a=Stale, b=Stale, NoCurrentReplica")
	if a, b := p.Mirror.Status.Replica("a").Message, p.Mirror.Status.Replica("b").Message; !strings.Contains(a, "was current at") || strings.Contains(b, "was current at") {
		t.Errorf("the replicas say %q and %q", a, b)
	}
	v1alpha1.SetTimeIn(p.Mirror, v1alpha1.ChosenAnnotation, mirrortest.Start)
	p.SetState("a", current)
	p.Expect(t, "a=Current, b=Stale, held by a, Degraded")
}
