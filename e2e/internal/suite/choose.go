package suite

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// suitesDir holds a folder for each suite.
const suitesDir = "suites"

// inFullLab are the suites that test kubelet, the container runtime or the lab itself.
var inFullLab = []string{"cluster", "kubelet", "mainflow", "teardown", "upgrade"}

// withKubelet are the tests of other suites that need the full lab.
var withKubelet = []Test{{"spdk", "TestExternalTarget"}, {"spdk", "TestManagedTarget"}}

// countingBenchmark is the suite whose guests count their instructions, which slows them down.
const countingBenchmark = "speed"

// benchmarks run only when they are named.
var benchmarks = []string{countingBenchmark, "amplification", "drbd"}

// Test is a test function of a suite.
type Test struct{ Suite, Name string }

func (t Test) String() string { return t.Suite + "/" + t.Name }

// Fast reports whether the test runs in the fast lab.
func (t Test) Fast() bool {
	if slices.Contains(withSystemd, t) || slices.Contains(withKubelet, t) {
		return false
	}
	return !slices.Contains(inFullLab, t.Suite) || t.StorageNodes() > 1
}

// withSystemd are the tests that need a full lab with two storage nodes.
var withSystemd = []Test{
	{"deadnode", "TestWithKubeletAndSystemd"}, {"deadnode", "TestSystemdRebootsAStorageNodeWithAPod"}, {"deadnode", "TestSystemdRebootsANodeUnderWritingPods"},
	{"shared", "TestWithKubeProxy"}, {"shared", "TestSystemdRebootsClientAndServer"}, {"shared", "TestSystemdRebootsALimitedClient"},
}

// IsBenchmark reports whether the test measures.
func (t Test) IsBenchmark() bool { return slices.Contains(benchmarks, t.Suite) }

// CountsInstructions reports whether the test needs a lab that does.
func (t Test) CountsInstructions() bool { return t.Suite == countingBenchmark }

// ReplicaNodes is how many storage nodes the tests of replicas need.
const ReplicaNodes = 3

// EnvSoakReplicas is how many replicas the volumes of the suite soak have; one when it is empty.
const EnvSoakReplicas = "DISTORT_SOAK_REPLICAS"

// StorageNodes is how many the test's lab has.
func (t Test) StorageNodes() int {
	if slices.Contains(withSystemd, t) {
		return 2
	}
	if slices.Contains([]string{"alignment", "deadnode", "livemigration", "replication", "maintenance", "runbooks", "shared", "upkeep", "walk", "velero"}, t.Suite) || t.IsBenchmark() || strings.Contains(t.Name, "Replicated") || t.Suite == "soak" && cmp.Or(os.Getenv(EnvSoakReplicas), "1") != "1" {
		return ReplicaNodes
	}
	return 1
}

// Choose returns the tests of the wanted suites, in that order; "pools/TestPools" is one test.
// When none is wanted it returns all but the benchmarks, in the order that starts each kind of lab once.
func Choose(repo string, wanted []string) ([]Test, error) {
	dir := filepath.Join(repo, "e2e", suitesDir)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("suites: %w", err)
	}
	var suites []string
	for _, entry := range entries {
		suites = append(suites, entry.Name())
	}
	all := len(wanted) == 0
	if all {
		wanted = slices.DeleteFunc(slices.Clone(suites), func(suite string) bool { return slices.Contains(benchmarks, suite) })
	}
	var chosen []Test
	for _, name := range wanted {
		suite, function, one := strings.Cut(strings.TrimSpace(name), "/")
		if !slices.Contains(suites, suite) {
			return nil, fmt.Errorf("no suite %q; there are %v", suite, suites)
		}
		tests, err := testsOf(dir, suite)
		if err != nil {
			return nil, err
		}
		if one && !slices.Contains(tests, Test{suite, function}) {
			return nil, fmt.Errorf("no test %q; there are %v", name, tests)
		}
		for _, test := range tests {
			if (!one || test.Name == function) && !slices.Contains(chosen, test) {
				chosen = append(chosen, test)
			}
		}
	}
	if all {
		slices.SortStableFunc(chosen, compareLabs)
	}
	return chosen, nil
}

// compareLabs puts the fast lab before the full one, and a small lab before a larger one.
func compareLabs(a, b Test) int {
	switch {
	case a.Fast() == b.Fast():
		return cmp.Compare(a.StorageNodes(), b.StorageNodes())
	case a.Fast():
		return -1
	}
	return 1
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\)`)

func testsOf(dir, suite string) ([]Test, error) {
	files, err := filepath.Glob(filepath.Join(dir, suite, "*_test.go"))
	var tests []Test
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for _, m := range testFunction.FindAllSubmatch(text, -1) {
			tests = append(tests, Test{suite, string(m[1])})
		}
	}
	return tests, err
}
