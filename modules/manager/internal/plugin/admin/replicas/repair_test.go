package replicas

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestARepairOverwritesOnlyWhatMayDiffer(t *testing.T) {
	differ := func(outlier string) *v1alpha1.Verification {
		return &v1alpha1.Verification{Replicas: []string{"a", "b", "c"}, DifferentBytes: 4096, Outlier: outlier}
	}
	for name, c := range map[string]struct {
		from          string
		last          *v1alpha1.Verification
		stale         bool
		want, refusal string
	}{
		"two agree":            {from: "a", last: differ("c"), want: "c"},
		"the outlier is right": {from: "c", last: differ("c"), want: "a b"},
		"none is known":        {from: "b", last: differ(""), want: "a c"},
		"never compared":       {from: "a", refusal: "no difference"},
		"no such replica":      {from: "d", last: differ(""), refusal: `replica "d": must be`},
		"from a stale one":     {from: "c", last: differ(""), stale: true, refusal: "must be current"},
		"beside a stale one":   {from: "a", last: differ(""), stale: true, refusal: "not current"},
	} {
		m := &v1alpha1.VolumeMirror{Status: v1alpha1.VolumeMirrorStatus{Verification: c.last}}
		for _, name := range []string{"a", "b", "c"} {
			m.Status.Replicas = append(m.Status.Replicas, v1alpha1.Replica{Name: name, State: v1alpha1.ReplicaCurrent})
		}
		if c.stale {
			m.Status.Replicas[2].State = v1alpha1.ReplicaStale
		}
		got, err := Damaged(m, c.from)
		if strings.Join(got, " ") != c.want || err != nil && (c.refusal == "" || !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}
