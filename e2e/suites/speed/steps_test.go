package speed

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestTheStepsOfAFirstStage(t *testing.T) {
	const turns = 7
	w := open(t)
	receiver, tracing := suite.ReceiveTraces(t, w.lab)
	serial, _, removeDrives := w.sparseDrives(tracing)
	suite.Must(t, w.ClaimDrives(t.Context(), []string{serial}))
	c := w.newCaller(&v1alpha1.NVMePartitionList{}, map[string]string{"transport": "tcp"})
	for range turns {
		c.life(gib, costs{})
		c.life(tib, costs{})
	}
	spans, err := receiver.Wait(t.Context(), func(spans []otlp.Span) bool { return len(firstStages(spans)) == 2*turns })
	suite.Must(t, err)
	var bySize [2][]otlp.Trace
	for i, trace := range firstStages(spans) {
		bySize[i%2] = append(bySize[i%2], trace)
	}
	small, large := otlp.Profile(bySize[0]), otlp.Profile(bySize[1])
	if !slices.EqualFunc(small, large, func(a, b otlp.Step) bool { return a.Name == b.Name }) {
		t.Fatalf("the steps differ by size:\n%v\n%v", small, large)
	}
	ms := func(s figures.Sample) string { return fmt.Sprintf("%d ms", s.Quantile(.5).Milliseconds()) }
	rows := [][]string{{"span", "1 GiB: begins after", "takes", "1 TiB: begins after", "takes"}}
	for i, s := range small {
		rows = append(rows, []string{strings.Repeat("· ", s.Depth) + s.Name, ms(s.Begins), ms(s.Takes), ms(large[i].Begins), ms(large[i].Takes)})
	}
	suite.Must(t, w.ReleaseDrives(t.Context(), []string{serial}))
	removeDrives()
	w.publish(fmt.Sprintf(`The steps of a first stage

A partition with ext4, the medians of %d traces.

%s`, turns, figures.Table(rows)))
}

// firstStages are the complete traces of the calls that made a filesystem, in their order.
func firstStages(spans []otlp.Span) []otlp.Trace {
	return slices.DeleteFunc(otlp.Traces(spans), func(trace otlp.Trace) bool {
		formatted := false
		trace.Walk(func(s *otlp.Span, _ int) { formatted = formatted || s.Name == "format" })
		return !formatted || len(trace.Orphans) > 0
	})
}
