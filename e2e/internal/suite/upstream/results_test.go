package upstream

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheLatestOutcomeOfASpecCounts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results.jsonl")
	if none, err := Read(file); err != nil || len(none) != 0 {
		t.Fatalf("before the first run: %v, %v", none, err)
	}
	var lines []byte
	for _, o := range []outcome{{"a", "failed", "no pod"}, {"b", skipped, "no snapshots\nat all"}, {"c", "timedout", "too slow"}, {"a", passed, ""}} {
		line, err := json.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(append(lines, line...), '\n')
	}
	if err := os.WriteFile(file, lines, 0o644); err != nil {
		t.Fatal(err)
	}
	results, err := Read(file)
	if err != nil {
		t.Fatal(err)
	}
	if done := results.specs(passed, skipped); !slices.Equal(done, []string{"a", "b"}) {
		t.Errorf("a resumed run leaves out %v, want a and b", done)
	}
	var summary strings.Builder
	results.Summarize(&summary)
	if want := "1 passed, 1 failed, 1 skipped\nskipped   1: no snapshots\ntimedout: c\n    too slow\n"; summary.String() != want {
		t.Errorf("summary %q, want %q", summary.String(), want)
	}

	if err := os.WriteFile(file, lines[:len(lines)-5], 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(file); err == nil || !strings.Contains(err.Error(), "FRESH=1") {
		t.Errorf("a file that was cut off: %v", err)
	}
}
