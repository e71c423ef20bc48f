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
)

// envKeep, when not empty, keeps the lab after demo and e2e.
const envKeep = "KEEP"

func newDemo() *cobra.Command {
	return withKubernetesFlag(&cobra.Command{
		Use:   "demo",
		Short: "From nothing to data on NVMe-oF and back to nothing; KEEP=1 keeps the lab",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p := plan{storageNodes: 2, snapshots: true, chart: install.Chart{Set: append(traced(), controllerNodes()...), Values: []string{snapshotsEnabled, "podFailover.enabled=true"}}}
			if err := p.check(); err != nil {
				return err
			}
			return withLab(cmd, p, func(ctx context.Context, l *lab.Lab) error {
				if err := keepDashboard(ctx, cmd.OutOrStdout(), l); err != nil {
					return err
				}
				return showDemo(ctx, cmd.OutOrStdout(), l)
			})
		},
	})
}

// keepDashboard starts the dashboard if the lab will be kept. It comes first, so that the user can watch the demo in it.
func keepDashboard(ctx context.Context, out io.Writer, l *lab.Lab) error {
	if os.Getenv(envKeep) == "" {
		return nil
	}
	address, err := l.StartDashboard(ctx)
	if err != nil {
		return fmt.Errorf("start the dashboard: %w", err)
	}
	fmt.Fprintf(out, "demo          watch it in the dashboard: %s\n", address)
	return nil
}

// controllerNodes keep the controllers off the nodes that lose their power. If an emulated node starts them beside
// its agent, the sidecars keep failing, and their restarts starve the agent.
func controllerNodes() []string {
	const on = `.nodeSelector.kubernetes\.io/hostname=`
	return []string{"manager" + on + layout.Nodes()[0].Name, "csiController" + on + layout.Consumers()[1]}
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
	show := &demo.Demo{Flow: f, Image: prepare.WorkloadImage, Out: out, Drives: layout.Drives(), Nodes: layout.Consumers(), Second: layout.SecondStorage(), Lab: l}
	if err := show.Run(ctx); err != nil {
		return diagnosed(ctx, l, f, errors.Join(err, showTraces(ctx, io.Discard, l, "http://"+collector)))
	}
	return showTraces(ctx, out, l, "http://"+collector)
}
