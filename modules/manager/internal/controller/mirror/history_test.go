package mirror

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestOutdatedStatesOfReplicasAreNotBelieved(t *testing.T) {
	later := given(current, stale)
	for name, want := range map[string]bool{"a": true, "b": false} {
		v := later.partition(name)
		if later.annotate(v); v1alpha1.TimeIn(v, v1alpha1.AheadSinceAnnotation).Equal(start) != want {
			t.Errorf("replica %s has %v", name, v.Annotations)
		}
	}

	p := given(current, current)
	v1alpha1.SetTimeIn(p.partition("a"), v1alpha1.RolledBackAnnotation, start.AddDate(1, 0, 0))
	p.expect(t, "a=Current, b=Current, Replicated")
	v1alpha1.SetTimeIn(p.partition("a"), v1alpha1.RolledBackAnnotation, start)
	p.expect(t, "a=Stale, b=Stale, NoCurrentReplica")
	if a, b := p.Status.Replica("a").Message, p.Status.Replica("b").Message; !strings.Contains(a, "was current at") || strings.Contains(b, "was current at") {
		t.Errorf("the replicas say %q and %q", a, b)
	}
	v1alpha1.SetTimeIn(p, v1alpha1.ChosenAnnotation, start)
	p.Status.Replica("a").Set(current, "", start)
	p.expect(t, "a=Current, b=Stale, held by a, Degraded")
}
