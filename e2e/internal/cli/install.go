package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/e2e/internal/demo"
	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

func newInstall() *cobra.Command {
	var chart install.Chart
	cmd := &cobra.Command{
		Use:   "install",
		Short: "Build DISTORT again and install or upgrade it in the running lab",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return changeRunningLab(cmd, func(ctx context.Context, out io.Writer, l *lab.Lab) error {
				made, err := prepare.Make(ctx, out, []string{prepare.StepProduct})
				if err != nil {
					return err
				}
				begin := time.Now()
				pushed, err := l.Push(ctx, prepare.StepProduct, made)
				if err != nil {
					return err
				}
				if pushed {
					fmt.Fprintf(out, "install %6.1fs new images are in the guests\n", time.Since(begin).Seconds())
				}
				if _, err := linkClients(l); err != nil {
					return err
				}
				return upgradeProduct(ctx, out, l, chart)
			})
		},
	}
	cmd.Flags().StringArrayVar(&chart.Values, "set", nil, "a value of the chart, as for helm; it stays until the lab goes")
	return cmd
}

// installProduct installs the chart and keeps its values for later; if that fails, it
// shows why.
func installProduct(ctx context.Context, out io.Writer, l *lab.Lab, chart install.Chart) error {
	begin := time.Now()
	fmt.Fprintf(out, "install       the chart\n")
	if err := l.Install(ctx, chart); err != nil {
		if f, flowErr := newFlow(l); flowErr != nil {
			fmt.Fprintln(out, "no diagnosis:", flowErr)
		} else {
			f.Diagnose(ctx, out)
		}
		return err
	}
	fmt.Fprintf(out, "install %6.1fs ok: all pods of %s are ready\n", time.Since(begin).Seconds(), install.Namespace)
	return l.KeepValues(chart)
}

// upgradeProduct is installProduct for a lab that is in use: it returns when the
// controllers that were replaced work again.
func upgradeProduct(ctx context.Context, out io.Writer, l *lab.Lab, chart install.Chart) error {
	if err := installProduct(ctx, out, l, chart); err != nil {
		return err
	}
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "install       waiting for the controllers to hold their Leases")
	return f.WaitLeaders(ctx)
}

func newFlow(l *lab.Lab) (*flow.Flow, error) {
	config, err := l.Config()
	if err != nil {
		return nil, err
	}
	return flow.New(config, l, demo.Namespace)
}
