// Package install installs the product in a test cluster, from images that its
// nodes hold.
package install

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/e2e/internal/command"
)

const (
	// Release is the name of the installation.
	Release = "distort"
	// Namespace is where it is installed.
	Namespace = "distort-system"
)

// Chart is an installation of the chart.
type Chart struct {
	// Helm is the program.
	Helm string
	// Repo is the root of the checkout.
	Repo string
	// Dir is the chart; empty means the checkout's.
	Dir string
	// Images is the file of values that `make images` has written.
	Images string
	// Kubeconfig is an administrator's.
	Kubeconfig string
	// Set are values, as "path=text", beside those of e2e/values.yaml.
	Set []string
	// Values are further ones, as "path=value", which may be numbers and booleans.
	Values []string
	// Run runs helm.
	Run command.Runner
	// Fast adds the values of the fast lab.
	Fast bool
	// Waiter waits for the pods.
	Waiter await.Waiter
}

// Install installs or upgrades the release and waits until its pods are ready.
func (c Chart) Install(ctx context.Context) error {
	if err := c.helm(ctx, c.upgrade()...); err != nil {
		return fmt.Errorf("install the chart: %w", err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	set, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	return c.Waiter.Eventually(ctx, "the chart's pods are ready", rolledOut(set))
}

func (c Chart) upgrade() []string {
	args := []string{"upgrade", "--install", Release, cmp.Or(c.Dir, filepath.Join(c.Repo, "charts", "distort")), "--create-namespace",
		"--values", filepath.Join(c.Repo, "e2e", "values.yaml"), "--values", c.Images}
	if c.Fast {
		args = append(args, "--values", filepath.Join(c.Repo, "e2e", "values-fast.yaml"))
	}
	for _, value := range c.Set {
		args = append(args, "--set-string", value)
	}
	for _, value := range c.Values {
		args = append(args, "--set", value)
	}
	return args
}

// Uninstall removes the release. Its CRDs stay, as the chart wants it.
func (c Chart) Uninstall(ctx context.Context) error {
	if err := c.helm(ctx, "uninstall", Release, "--ignore-not-found", "--wait"); err != nil {
		return fmt.Errorf("uninstall the chart: %w", err)
	}
	return nil
}

func (c Chart) helm(ctx context.Context, args ...string) error {
	return c.Run.Run(ctx, c.Helm, append(args, "--namespace", Namespace, "--kubeconfig", c.Kubeconfig)...)
}
