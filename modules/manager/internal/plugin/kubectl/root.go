package kubectl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
)

// Exit codes.
const (
	exitOK = 0
	// exitFound: something is broken, or would be.
	exitFound = 1
	// exitFailed: the question is wrong, or the API server does not answer it.
	exitFailed = 2
)

// errFound ends a command whose output says what is broken.
var errFound = errors.New("something is broken")

// Run executes a command line and returns the exit code of the process.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return run(ctx, time.Now, args, stdout, stderr)
}

func run(ctx context.Context, clock func() time.Time, args []string, stdout, stderr io.Writer) int {
	ctrllog.SetLogger(logr.Discard())
	root := newRoot(clock)
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	switch {
	case err == nil:
		return exitOK
	case errors.Is(err, errFound):
		return exitFound
	case ctx.Err() != nil:
		fmt.Fprintln(stderr, "kubectl-distort: interrupted")
	default:
		fmt.Fprintln(stderr, "kubectl-distort:", printable(err.Error(), "\n\t"))
	}
	return exitFailed
}

func newRoot(clock func() time.Time) *cobra.Command {
	o := &options{clock: clock}
	root := &cobra.Command{
		Use:   "kubectl-distort",
		Short: "Inspect and troubleshoot DISTORT's volumes",
		Long: `Inspect and troubleshoot DISTORT's volumes.

Commands have the permissions of your kubeconfig, and change nothing without --apply.

Exit codes: 0 healthy, 1 something is broken (or would be), 2 wrong usage or
no answer from the API server.`,
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl distort"},
		SilenceUsage:      true,
		SilenceErrors:     true,
		CompletionOptions: cobra.CompletionOptions{HiddenDefaultCmd: true},
	}
	o.bind(root.PersistentFlags())
	root.AddCommand(newDiscover(o), newClaimDrives(o), newWipe(o), newVolumes(o), newTop(o))
	root.AddCommand(newPreflight(o), newExplain(o), newTrace(o), newCapacity(o), newWhatIf(o), newBundle(o), newPrune(o),
		newRecover(o), newMove(o), newAbandon(o), newVerify(o), newRepair(o), newUseReplica(o), newSkipUnreadable(o),
		newMigrate(o), newEvacuate(o), newRebalance(o), newForceDetach(o), newUndelete(o), newVersion(o))
	return root
}

// oneOf is the argument of a command that needs exactly one.
func oneOf(what string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) != 1 {
			return fmt.Errorf("want exactly one %s, got %d arguments", what, len(args))
		}
		return nil
	}
}

// none is for a command that takes flags alone.
func none(_ *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("unexpected argument %q", args[0])
	}
	return nil
}
