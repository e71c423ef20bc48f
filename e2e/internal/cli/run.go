package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/e2e/internal/demo"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// envKeep, when not empty, keeps the lab after demo and e2e.
const envKeep = "KEEP"

func newDemo() *cobra.Command {
	return withKubernetesFlag(&cobra.Command{
		Use:   "demo",
		Short: "From nothing to data on NVMe-oF and back to nothing; KEEP=1 keeps the lab",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p := plan{storageNodes: 1, snapshots: true, chart: install.Chart{Set: traced(), Values: []string{snapshotsEnabled}}}
			if err := p.check(); err != nil {
				return err
			}
			return withLab(cmd, p, func(ctx context.Context, l *lab.Lab) error { return showDemo(ctx, cmd.OutOrStdout(), l) })
		},
	})
}

func newE2E() *cobra.Command {
	var names []string
	cmd := &cobra.Command{
		Use:   "e2e [-- go test flags]",
		Short: "Run the suites in a lab of their own; KEEP=1 keeps it",
		RunE: func(cmd *cobra.Command, args []string) error {
			p := plan{storageNodes: 1, disk: suite.ImageDisk(names)}
			if err := p.check(); err != nil {
				return err
			}
			root, err := repo.Root()
			if err != nil {
				return err
			}
			if err := suite.Prepare(cmd.Context(), cmd.OutOrStdout(), root, names); err != nil {
				return err
			}
			run := func(ctx context.Context, l *lab.Lab) error {
				return l.UntilPanic(ctx, func(ctx context.Context) error {
					return suite.Run(ctx, suite.Options{
						Repo: root, Lab: l.Dir(), Suites: names, Flags: args, Out: cmd.OutOrStdout(), Err: cmd.ErrOrStderr(),
					})
				})
			}
			err = withLab(cmd, p, run)
			var failed *suite.FailedError
			if errors.As(err, &failed) && errors.Is(err, lab.ErrEmulation) && !errors.Is(err, lab.ErrPanicked) && os.Getenv(envKeep) == "" {
				// What else a kernel dies of may be our doing, and fails the run.
				names = failed.Left
				fmt.Fprintf(cmd.ErrOrStderr(), "e2e           %v\ne2e           once more, in a new lab\n", err)
				err = withLab(cmd, p, run)
			}
			return err
		},
	}
	cmd.Flags().StringSliceVar(&names, "suites", nil, "run these, in this order, instead of all")
	return withKubernetesFlag(cmd)
}

func newSuiteOf() *cobra.Command {
	var short bool
	cmd := &cobra.Command{
		Use:   "suite-of commit",
		Short: "Print the suite that CI runs beside mainflow for the commit with this hash",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			root, err := repo.Root()
			if err != nil {
				return err
			}
			name, err := suite.OfCommit(root, args[0])
			if short {
				name, err = suite.ShortOfCommit(args[0])
			}
			if err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), name)
			return nil
		},
	}
	cmd.Flags().BoolVar(&short, "short", false, "choose among the short suites, as CI does on a slow machine")
	return cmd
}

// withLab starts a lab, installs DISTORT, does something and stops the lab,
// unless it shall be kept.
func withLab(cmd *cobra.Command, p plan, do func(context.Context, *lab.Lab) error) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	begin := time.Now()
	l, release, err := reserveLab(out)
	if err != nil {
		return err
	}
	defer release()
	if err = up(ctx, out, l, p); err == nil {
		err = do(ctx, l)
	}
	if _, notUp := l.State(); os.Getenv(envKeep) != "" && ctx.Err() == nil && notUp == nil {
		return errors.Join(err, printNext(out, l))
	}
	if downErr := l.Down(context.WithoutCancel(ctx)); downErr != nil {
		err = errors.Join(err, downErr)
	}
	if err == nil {
		fmt.Fprintf(out, "all done in %s\n", time.Since(begin).Round(time.Second))
	}
	return err
}

func showDemo(ctx context.Context, out io.Writer, l *lab.Lab) error {
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	_, collector, err := l.StartHelper(collectorCommand)
	if err != nil {
		return err
	}
	show := &demo.Demo{Flow: f, Image: prepare.WorkloadImage, Out: out, Drives: layout.Drives(), Nodes: layout.Consumers()}
	err = show.Run(ctx)
	if err != nil && ctx.Err() == nil {
		f.Diagnose(ctx, out)
	}
	return errors.Join(err, showTraces(ctx, out, l, "http://"+collector))
}
