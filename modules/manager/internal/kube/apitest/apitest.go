// Package apitest starts a real API server with our kinds, for the tests of the
// packages beside it.
package apitest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Main is the whole of a TestMain: it starts kube-apiserver and etcd, runs prepare
// with the administrator's configuration, then the tests, and ends the process with
// their code.
func Main(m *testing.M, prepare func(*envtest.Environment, *rest.Config) error) {
	code, err := run(m, prepare)
	if err != nil {
		fmt.Fprintln(os.Stderr, "tests with an API server:", err)
		code = 1
	}
	os.Exit(code)
}

func run(m *testing.M, prepare func(*envtest.Environment, *rest.Config) error) (code int, err error) {
	ctrl.SetLogger(logr.Discard())
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		fmt.Fprintln(os.Stderr, "skipped: these tests need kube-apiserver and etcd in KUBEBUILDER_ASSETS, which `make test` prepares")
		// go test then marks the package with "[no tests to run]".
		os.Args = append(os.Args, "-test.run=^$")
		return m.Run(), nil
	}
	// The test runs in its package's folder, somewhere below internal.
	dir, err := os.Getwd()
	if err != nil {
		return 1, err
	}
	module := dir[:strings.LastIndex(dir, "internal")]
	env := &envtest.Environment{
		CRDDirectoryPaths:        []string{filepath.Join(module, "..", "api", "config", "crd")},
		ErrorIfCRDPathMissing:    true,
		ControlPlaneStartTimeout: 2 * time.Minute,
		ControlPlaneStopTimeout:  time.Minute,
		CRDInstallOptions:        envtest.CRDInstallOptions{MaxTime: 2 * time.Minute},
	}
	config, err := env.Start()
	if err != nil {
		return 1, fmt.Errorf("start kube-apiserver and etcd from KUBEBUILDER_ASSETS=%s: %w", os.Getenv("KUBEBUILDER_ASSETS"), err)
	}
	defer func() {
		if stopErr := env.Stop(); stopErr != nil && err == nil {
			code, err = 1, fmt.Errorf("stop kube-apiserver and etcd: %w", stopErr)
		}
	}()
	config.QPS = -1
	if err := prepare(env, config); err != nil {
		return 1, err
	}
	return m.Run(), nil
}
