package suite

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// checkout has a suite of the full lab and two of the fast one, of which one has a test that fails.
func checkout(t *testing.T) string {
	repo := t.TempDir()
	for suite, tests := range map[string]string{
		"cluster": "func TestFull(t *testing.T) {}",
		"speed":   "func TestSpeed(t *testing.T) {}",
		"d":       "func TestSkips(t *testing.T) { t.Skip() }\nfunc TestFails(t *testing.T) { t.Error(`the cause`) }\nfunc TestLater(t *testing.T) {}",
		"e":       "func TestOne(t *testing.T) { t.Run(`part`, func(*testing.T) {}) }",
	} {
		dir := filepath.Join(repo, "e2e", suitesDir, suite)
		Must(t, os.MkdirAll(dir, 0o755))
		Must(t, os.WriteFile(filepath.Join(dir, "a_test.go"), []byte("package a\nimport \"testing\"\n"+tests+"\n"), 0o644))
	}
	Must(t, os.WriteFile(filepath.Join(repo, "e2e", "go.mod"), []byte("module example.com/e2e\n"), 0o644))
	return repo
}

func TestSuitesAreChosenByName(t *testing.T) {
	repo := checkout(t)
	for wanted, want := range map[string]string{
		"":              "[d/TestSkips d/TestFails d/TestLater e/TestOne cluster/TestFull]",
		"speed e":       "[speed/TestSpeed e/TestOne]",
		"d/TestLater d": "[d/TestLater d/TestSkips d/TestFails]",
		"c":             `no suite "c"`,
		"e/TestTwo":     "there are [e/TestOne]",
	} {
		got, err := Choose(repo, strings.Fields(wanted))
		if said := fmt.Sprint(got, err); !strings.Contains(said, want) {
			t.Errorf("%q: got %s, want %s", wanted, said, want)
		}
	}
}

func TestARunEndsAtAFailureAndIsResumedThere(t *testing.T) {
	t.Setenv("GOWORK", "off")
	repo, dir := checkout(t), filepath.Join(t.TempDir(), "dist")
	tests, err := Choose(repo, []string{"e", "d", "cluster"})
	Must(t, err)
	results, err := OpenResults(ResultsFile(dir, "one run"))
	Must(t, err)
	left, err := Run(t.Context(), Options{Repo: repo, Commit: "first", Out: io.Discard, Err: io.Discard, Ended: results.Add}, tests)
	if failed, ok := errors.AsType[*FailedError](err); !ok || failed.Test.Name != "TestFails" || !strings.Contains(err.Error(), "the cause") {
		t.Errorf("the run ended with %v", err)
	}
	if got, want := fmt.Sprint(left), "[d/TestLater cluster/TestFull]"; got != want {
		t.Errorf("left are %s, want %s", got, want)
	}

	resumed, err := OpenResults(ResultsFile(dir, "one run"))
	Must(t, err)
	if got, want := fmt.Sprint(resumed.Pending(tests)), "[d/TestFails d/TestLater cluster/TestFull]"; got != want {
		t.Errorf("pending are %s, want %s", got, want)
	}
	Must(t, resumed.Add(tests[2], Outcome{State: Passed, Commit: "mended", Took: time.Minute}))
	var table strings.Builder
	Must(t, resumed.Print(&table, tests, func(Test) string { return "fast" }))
	for _, want := range []string{"first passed earlier, ", "d/TestFails fast 1m0s mended passed d/TestLater fast not run", "2 passed, 0 failed, 1 skipped"} {
		if !strings.Contains(strings.Join(strings.Fields(table.String()), " "), want) {
			t.Errorf("the table lacks %q:%s", want, table.String())
		}
	}
}

func TestARunNeitherTakesNorDiscardsTheOutcomesOfAnother(t *testing.T) {
	dir := t.TempDir()
	tests := []Test{{"d", "TestFirst"}, {"d", "TestSecond"}}
	open := func(run string) *Results {
		t.Helper()
		results, err := OpenResults(ResultsFile(dir, run))
		Must(t, err)
		return results
	}
	Must(t, open("all suites").Add(tests[0], Outcome{State: Passed}))
	Must(t, open("one test").Add(tests[1], Outcome{State: Passed}))
	for run, want := range map[string][]Test{"all suites": tests[1:], "one test": tests[:1]} {
		if got := open(run).Pending(tests); !slices.Equal(got, want) {
			t.Errorf("the run of %s has %v pending, want %v", run, got, want)
		}
	}
}

func TestAPassAfterAFailureOnTheSameCommitIsMarked(t *testing.T) {
	test := Test{"d", "TestFails"}
	results, err := OpenResults("")
	Must(t, err)
	Must(t, results.Add(test, Outcome{State: Failed, Commit: "first"}))
	Must(t, results.Add(test, Outcome{State: Passed, Commit: "first"}))
	var table strings.Builder
	Must(t, results.Print(&table, []Test{test}, func(Test) string { return "fast" }))
	if want := "passed, after a failure on the same commit"; !strings.Contains(table.String(), want) {
		t.Errorf("the table lacks %q:%s", want, table.String())
	}
}

func TestAllSuitesStartEachKindOfLabOnce(t *testing.T) {
	tests, err := Choose("../../..", nil)
	Must(t, err)
	var labs []string
	for _, test := range tests {
		labs = append(labs, fmt.Sprintf("fast=%t/%d", test.Fast(), test.StorageNodes()))
	}
	if got, want := fmt.Sprint(slices.Compact(labs)), "[fast=true/1 fast=true/3 fast=false/1 fast=false/2]"; got != want {
		t.Errorf("the labs are %s, want %s", got, want)
	}
}

// A test that was renamed would move to the fast lab unnoticed.
func TestTheTestsThatAreListedForTheFullLabExist(t *testing.T) {
	tests, err := Choose("../../..", nil)
	Must(t, err)
	for _, listed := range slices.Concat(withKubelet, withSystemd) {
		if !slices.Contains(tests, listed) {
			t.Errorf("there is no test %s", listed)
		}
	}
}

func TestATestThatAFlagChoosesFailsOnlyOnce(t *testing.T) {
	t.Setenv("GOWORK", "off")
	repo := checkout(t)
	tests, err := Choose(repo, []string{"d", "e"})
	Must(t, err)
	ignore := func(Test, Outcome) error { return nil }
	left, err := Run(t.Context(), Options{Repo: repo, Flags: []string{"-run", "Fails"}, Out: io.Discard, Err: io.Discard, Ended: ignore}, tests)
	if got, want := fmt.Sprint(left), "[e/TestOne]"; err == nil || got != want {
		t.Errorf("left are %s after %v, want %s after a failure", got, err, want)
	}
}

func TestListsNameSuitesAndStepsThatExist(t *testing.T) {
	catalogue, err := prepare.Catalogue("")
	Must(t, err)
	for _, name := range slices.Concat(slices.Collect(maps.Keys(steps)), ofScenarios, inFullLab) {
		if _, err := Choose("../../..", []string{name}); err != nil {
			t.Error(err)
		}
		if _, err := prepare.Plan(catalogue, steps[name]); err != nil {
			t.Errorf("suite %s: %v", name, err)
		}
	}
}

func TestZFSIsCompiledOnlyForTestsThatNeedIt(t *testing.T) {
	for _, c := range []struct{ backends, suite, want string }{
		{"", "mainflow", "[] <nil>"},
		{"", "fence", "[zfs] <nil>"},
		{"Partition, lvm-thin", "fence", "[] <nil>"},
		{"partition", "pools", "[zfs] <nil>"},
		{"thin", "fence", `[] BACKENDS has "thin": each must be one of partition, lvm, lvm-thin, zvol, dataset`},
	} {
		t.Setenv(EnvBackends, c.backends)
		if got := fmt.Sprint(needs([]Test{{c.suite, "TestOne"}, {c.suite, "TestTwo"}})); got != c.want {
			t.Errorf("%s with backends %q needs %s, want %s", c.suite, c.backends, got, c.want)
		}
	}
}
