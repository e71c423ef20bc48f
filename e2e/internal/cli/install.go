package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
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
				return installProduct(ctx, out, l, chart)
			})
		},
	}
	cmd.Flags().StringArrayVar(&chart.Values, "set", nil, "a value of the chart, as for helm; it stays until the lab goes")
	return cmd
}

// installProduct installs or upgrades the chart, and keeps its values for later. It returns when the controllers work.
func installProduct(ctx context.Context, out io.Writer, l *lab.Lab, chart install.Chart) error {
	begin := time.Now()
	fmt.Fprintf(out, "install       the chart\n")
	f, err := newFlow(l)
	if err != nil {
		return err
	}
	if err = l.Install(ctx, chart); err == nil {
		err = f.WaitLeaders(ctx)
	}
	if err != nil {
		return diagnosed(ctx, l, f, err)
	}
	fmt.Fprintf(out, "install %6.1fs ok: all pods of %s are ready\n", time.Since(begin).Seconds(), install.Namespace)
	return l.KeepValues(chart)
}

// diagnosed writes what the cluster knows to a file, and adds the next step to the error.
func diagnosed(ctx context.Context, l *lab.Lab, f *flow.Flow, cause error) error {
	if ctx.Err() != nil {
		return cause
	}
	path := filepath.Join(l.LogDir(), "diagnosis.txt")
	if err := f.WriteDiagnosis(ctx, path); err != nil {
		return errors.Join(cause, err)
	}
	return fmt.Errorf("%w\nNext: read %s, which begins with the first step that each volume did not pass. %s=1 keeps the lab of a demo for a closer look", cause, path, envKeep)
}

func newFlow(l *lab.Lab) (*flow.Flow, error) {
	config, err := l.Config()
	if err != nil {
		return nil, err
	}
	return flow.New(config, l, demo.Namespace)
}
