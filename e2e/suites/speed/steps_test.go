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

const (
	tracedLives = 7
	createSpan  = "csi.v1.Controller/CreateVolume"
	deleteSpan  = "csi.v1.Controller/DeleteVolume"
)

func TestTheStepsOfTheCalls(t *testing.T) {
	w := open(t)
	receiver, tracing := suite.ReceiveTraces(t, w.lab)
	serial, _, removeDrives := w.sparseDrives(tracing)
	suite.Must(t, w.ClaimDrives(t.Context(), []string{serial}))
	c := w.newCaller(&v1alpha1.NVMePartitionList{}, map[string]string{"transport": "tcp"})
	c.add(1) // a drive without partitions is closed after each change
	resume := w.pauseKubelets()
	for range tracedLives {
		c.life(gib, costs{})
		c.life(tib, costs{})
	}
	resume()
	spans, err := receiver.Wait(t.Context(), func(spans []otlp.Span) bool {
		return len(tracesWith(spans, "format")) == 2*tracedLives && len(tracesWith(spans, deleteSpan)) == 2*tracedLives
	})
	suite.Must(t, err)

	small, large := stepsBySize(tracesWith(spans, "format"))
	if !slices.EqualFunc(small, large, func(a, b otlp.Step) bool { return a.Name == b.Name }) {
		t.Fatalf("the steps differ by size:\n%v\n%v", small, large)
	}
	staging := [][]string{{"span", "1 GiB: begins after", "takes", "1 TiB: begins after", "takes"}}
	for i, s := range small {
		staging = append(staging, []string{indented(s), milliseconds(s.Begins), milliseconds(s.Takes), milliseconds(large[i].Begins), milliseconds(large[i].Takes)})
	}
	// These spans come from three nodes, whose clocks differ by more than a step takes: the programs give their order.
	programs := []string{"distort-csi-controller", "distort-manager", "distort-agent"}
	provisioning := [][]string{{"span", "takes"}}
	for _, traces := range [][]otlp.Trace{tracesWith(spans, createSpan)[1:], tracesWith(spans, deleteSpan)} {
		steps, _ := stepsBySize(traces)
		slices.SortStableFunc(steps, func(a, b otlp.Step) int { return slices.Index(programs, a.Service) - slices.Index(programs, b.Service) })
		for _, s := range steps {
			provisioning = append(provisioning, []string{indented(s), milliseconds(s.Takes)})
		}
	}

	c.remove(c.others...)
	suite.Must(t, w.ReleaseDrives(t.Context(), []string{serial}))
	removeDrives()
	w.publish(fmt.Sprintf("The steps of a first stage\n\nA partition with ext4, the medians of %d traces.\n\n%s", tracedLives, figures.Table(staging)))
	w.publish(fmt.Sprintf(`The steps of creating and deleting

A partition of 1 GiB, the medians of %d traces. Between the spans are writes to the API server and their way through watches.

%s`, tracedLives, figures.Table(provisioning)))
}

func milliseconds(s figures.Sample) string {
	return fmt.Sprintf("%d ms", s.Quantile(.5).Milliseconds())
}

func indented(s otlp.Step) string { return strings.Repeat("· ", s.Depth) + s.Name }

// stepsBySize takes traces of the two sizes in turns, and returns the steps that most of them have.
func stepsBySize(traces []otlp.Trace) (small, large []otlp.Step) {
	var bySize [2][]otlp.Trace
	for i, trace := range traces {
		bySize[i%2] = append(bySize[i%2], trace)
	}
	rare := func(s otlp.Step) bool { return len(s.Takes) <= tracedLives/2 }
	return slices.DeleteFunc(otlp.Profile(bySize[0]), rare), slices.DeleteFunc(otlp.Profile(bySize[1]), rare)
}

// tracesWith returns the complete traces that have a span of this name, in their order.
func tracesWith(spans []otlp.Span, name string) []otlp.Trace {
	return slices.DeleteFunc(otlp.Traces(spans), func(trace otlp.Trace) bool {
		found := false
		trace.Walk(func(s *otlp.Span, _ int) { found = found || s.Name == name })
		return !found || len(trace.Orphans) > 0
	})
}
