// Command storagesuite is Kubernetes' external storage suite without the rest of e2e.test, whose
// flags it takes. It appends each outcome to a file at once, so that a run can be resumed.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	"k8s.io/kubernetes/test/e2e/framework"
	"k8s.io/kubernetes/test/e2e/framework/config"
	_ "k8s.io/kubernetes/test/e2e/framework/debug/init"
	"k8s.io/kubernetes/test/e2e/framework/testfiles"
	_ "k8s.io/kubernetes/test/e2e/storage/external"
	manifests "k8s.io/kubernetes/test/e2e/testing-manifests"
)

// outcome is a line of the results; e2e/internal/suite/upstream reads it.
type outcome struct {
	Spec   string `json:"spec"`
	State  string `json:"state"`
	Reason string `json:"reason,omitempty"`
}

// resumed is the reason of a skip that is no outcome.
const resumed = "another run has its outcome"

var (
	results = flag.String("results", "", "file to append outcomes to, as JSON lines")
	done    = flag.String("done", "", "file with the names of specs to leave out, one on each line")
	claims  = flag.String("claims", "", "folder in which processes that run side by side claim specs")
)

// verdict takes the place of a testing.T.
type verdict struct{}

func (verdict) Fail() {}

func main() {
	config.CopyFlags(config.Flags, flag.CommandLine)
	framework.RegisterCommonFlags(flag.CommandLine)
	framework.RegisterClusterFlags(flag.CommandLine)
	flag.Parse()
	testfiles.AddFileSource(manifests.GetE2ETestingManifestsFS())
	testfiles.AddFileSource(testfiles.RootFileSource{Root: framework.TestContext.RepoRoot})
	framework.AfterReadingAllFlags(&framework.TestContext)
	// Not earlier: that call previews the specs, which drops hooks at the top level.
	if *results != "" {
		if err := resume(); err != nil {
			fmt.Fprintln(os.Stderr, "storagesuite:", err)
			os.Exit(2)
		}
	}
	gomega.RegisterFailHandler(framework.Fail)
	suite, reporter := framework.CreateGinkgoConfig()
	if !ginkgo.RunSpecs(verdict{}, "External storage", suite, reporter) {
		os.Exit(1)
	}
}

func resume() error {
	names, err := os.ReadFile(*done)
	if err != nil {
		return err
	}
	finished := map[string]bool{}
	for name := range strings.SplitSeq(string(names), "\n") {
		finished[name] = true
	}
	ginkgo.BeforeEach(func() {
		if name := ginkgo.CurrentSpecReport().FullText(); finished[name] || !claim(name) {
			ginkgo.Skip(resumed)
		} else if framework.TestContext.KubeTestRepoList != "" && strings.Contains(name, "any volume data source") {
			ginkgo.Skip("the lab has no image of hello-populator, whose module the Go module proxy does not serve")
		}
	})
	ginkgo.ReportAfterEach(func(r ginkgo.SpecReport) {
		// A spec outside the focus was not attempted.
		if r.NumAttempts > 0 && r.Failure.Message != resumed {
			framework.ExpectNoError(record(outcome{r.FullText(), r.State.String(), r.Failure.Message}))
		}
	})
	return nil
}

// claim reports whether this process is the first to get to the spec.
func claim(spec string) bool {
	err := os.Mkdir(filepath.Join(*claims, fmt.Sprintf("%x", sha256.Sum256([]byte(spec)))), 0o755)
	if !errors.Is(err, os.ErrExist) {
		framework.ExpectNoError(err)
	}
	return err == nil
}

func record(o outcome) error {
	file, err := os.OpenFile(*results, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(o), file.Close())
}
