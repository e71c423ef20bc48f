package cli

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/distort-io/distort/e2e/internal/suite"
)

func describeRun(t *testing.T) string {
	t.Helper()
	description, err := (&e2e{}).describe()
	if err != nil {
		t.Fatal(err)
	}
	return description
}

func TestARunWithOtherVariablesIsNotResumed(t *testing.T) {
	for _, name := range []string{"DISTORT_BACKENDS", "DISTORT_KERNEL_ARGS", "DISTORT_CPUS", "DISTORT_SOAK_SEED", "DISTORT_FENCE_ROUNDS"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "1")
			first := describeRun(t)
			t.Setenv(name, "2")
			if describeRun(t) == first {
				t.Error("two values give the same description")
			}
		})
	}
}

func TestEmptyAndForeignVariablesDoNotBeginAnotherRun(t *testing.T) {
	want := describeRun(t)
	t.Setenv("DISTORT_UNUSED", "")
	t.Setenv(envKeep, "1")
	if got := describeRun(t); got != want {
		t.Errorf("the description is %q, and was %q", got, want)
	}
}

func TestTheLogsOfTheLastFailureOutliveTheLab(t *testing.T) {
	options := suite.Options{Repo: t.TempDir(), Err: io.Discard}
	test := suite.Test{Suite: "fence", Name: "TestTakeover"}
	for _, text := range []string{"first failure", "second failure"} {
		logDir := t.TempDir()
		if err := os.CopyFS(logDir, fstest.MapFS{"pods/plugin.log": {Data: []byte(text)}}); err != nil {
			t.Fatal(err)
		}
		if err := keepLogs(options, test, logDir); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(logDir); err != nil {
			t.Fatal(err)
		}
		kept, err := os.ReadFile(filepath.Join(options.Repo, "dist/e2e/logs/fence/TestTakeover/pods/plugin.log"))
		if err != nil || string(kept) != text {
			t.Errorf("the kept log has %q, want %q: %v", kept, text, err)
		}
	}
}
