// Package upstream runs Kubernetes' external storage suite against a cluster, and keeps its
// outcomes so that a run can be resumed.
package upstream

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
)

// States that need no second run; any other is a failure.
const (
	passed  = "passed"
	skipped = "skipped"
)

// outcome is a line that the suite has written.
type outcome struct {
	Spec   string `json:"spec"`
	State  string `json:"state"`
	Reason string `json:"reason"`
}

// Results have the latest outcome of each spec.
type Results map[string]outcome

// Read reads a file of outcomes; one that does not exist has none.
func Read(file string) (Results, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	results := Results{}
	for line := range strings.Lines(string(text)) {
		var o outcome
		if err := json.Unmarshal([]byte(line), &o); err != nil {
			return nil, fmt.Errorf("%s: %w; FRESH=1 starts over", file, err)
		}
		results[o.Spec] = o
	}
	return results, nil
}

// specs are the names of those in these states, sorted.
func (r Results) specs(states ...string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r)), func(name string) bool { return !slices.Contains(states, r[name].State) })
}

// Summarize writes the counts, each reason of a skip, and each failure.
func (r Results) Summarize(out io.Writer) {
	done := r.specs(passed, skipped)
	fmt.Fprintf(out, "%d passed, %d failed, %d skipped\n", len(r.specs(passed)), len(r)-len(done), len(r.specs(skipped)))
	reasons := map[string]int{}
	for _, name := range r.specs(skipped) {
		reasons[firstLine(r[name].Reason)]++
	}
	for _, reason := range slices.Sorted(maps.Keys(reasons)) {
		fmt.Fprintf(out, "skipped %3d: %s\n", reasons[reason], reason)
	}
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if !slices.Contains(done, name) {
			fmt.Fprintf(out, "%s: %s\n    %s\n", r[name].State, name, firstLine(r[name].Reason))
		}
	}
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}
