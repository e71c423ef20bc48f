package otlp

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestAProfileKeepsRepeatedSpansApart(t *testing.T) {
	var spans []Span
	for i, trace := range []string{"a", "b"} {
		at := func(seconds int) time.Time { return time.Unix(int64(100*i+seconds*(i+1)), 0) }
		spans = append(spans,
			Span{TraceID: trace, ID: "1", Name: "stage", Start: at(0), End: at(9)},
			Span{TraceID: trace, ID: "2", Parent: "1", Name: "probe", Start: at(1), End: at(4)},
			Span{TraceID: trace, ID: "3", Parent: "1", Name: "probe", Start: at(6), End: at(7)})
	}
	var got []string
	for _, s := range Profile(Traces(spans)) {
		got = append(got, fmt.Sprintf("%s %v %v", s.Name, s.Begins, s.Takes))
	}
	want := []string{"stage [0s 0s] [9s 18s]", "probe [1s 2s] [3s 6s]", "probe [6s 12s] [1s 2s]"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
