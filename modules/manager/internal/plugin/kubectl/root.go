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
	addGroup(root, "Look at the cluster", newDashboard(o), newVolumes(o), newCapacity(o), newTop(o))
	addGroup(root, "Set up drives", newPreflight(o), newDiscover(o), newClaimDrives(o), newWipe(o))
	addGroup(root, "Troubleshoot", newExplain(o), newTrace(o), newBundle(o))
	addGroup(root, "Move volumes and plan maintenance", newWhatIf(o), newMigrate(o), newEvacuate(o), newRebalance(o))
	addGroup(root, "Check and repair replicas", newVerify(o), newRepair(o), newUseReplica(o), newSkipUnreadable(o))
	addGroup(root, "Recover from failures", newForceDetach(o), newMove(o), newAbandon(o), newRecover(o), newUndelete(o), newPrune(o))
	root.AddCommand(newVersion(o))
	return root
}

// addGroup adds commands that the help lists under the name of their task.
func addGroup(root *cobra.Command, task string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: task, Title: task + ":"})
	for _, command := range commands {
		command.GroupID = task
		root.AddCommand(command)
	}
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
