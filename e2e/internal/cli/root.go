// Package cli is the command line of the lab.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
)

// exitError makes the program end with the exit code of something it ran.
type exitError struct{ code int }

func (e exitError) Error() string { return fmt.Sprintf("exit code %d", e.code) }

// Run executes the command line and returns the exit code of the process.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	// Without a logger the client library prints a stack trace. What it has to say is in the errors it returns.
	ctrllog.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	root := newRoot()
	root.SetArgs(args)
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	var exit exitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &exit):
		return exit.code
	case ctx.Err() != nil:
		fmt.Fprintln(stderr, "lab: interrupted")
		return 130
	default:
		fmt.Fprintln(stderr, "lab:", err)
		return 1
	}
}

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:           "lab",
		Short:         "A Kubernetes cluster of QEMU guests with real NVMe-oF, on one machine without NVMe hardware",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.AddCommand(newPrepare(), newUp(), newDown(), newStatus(), newExplain(), newShell(), newLogs(), newKubeconfig(), newRelay(), newStandIn(), newCollector(),
		newInstall(), newClaim(), newPool(), newSnapshots(), newPower(), newDemo(), newE2E(), newUpstream(), newBenchCluster())
	return root
}
