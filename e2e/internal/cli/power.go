package cli

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/e2e/internal/lab"
)

func newPower() *cobra.Command {
	var withoutPool bool
	cmd := &cobra.Command{
		Use:   "power off|on guest",
		Short: "Cut a guest's power, or boot it again with the disks and the pool it had",
		Args:  cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			state, name := strings.ToLower(args[0]), args[1]
			if state != "on" && state != "off" {
				return fmt.Errorf("power %q: must be off or on, followed by the guest", args[0])
			}
			return changeRunningLab(cmd, func(ctx context.Context, out io.Writer, l *lab.Lab) error {
				if err := power(ctx, out, l, name, state == "on", withoutPool); err != nil {
					return err
				}
				fmt.Fprintf(out, "%s is %s\n", name, state)
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&withoutPool, "without-pool", false, "boot without importing the pool; \"lab pool\" imports it later")
	return cmd
}

func power(ctx context.Context, out io.Writer, l *lab.Lab, name string, on, withoutPool bool) error {
	powered, err := l.Powered(name)
	switch {
	case err != nil || powered == on:
		return err
	case !on:
		return l.PowerOff(ctx, name)
	}
	if err := l.PowerOn(ctx, name); err != nil || withoutPool {
		return err
	}
	return restorePool(ctx, out, l, name)
}
