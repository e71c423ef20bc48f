package releasecmd

import (
	"github.com/spf13/cobra"

	"github.com/distort-io/distort/hack/tools/internal/compat"
)

func compatCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "compat",
		Short: "Fail when something that a commit of releases.yaml had is removed, renamed or retyped",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tree, g, err := open()
			if err != nil {
				return err
			}
			return compat.Check(cmd.Context(), tree, g, cmd.OutOrStdout())
		},
	}
}

func record() *cobra.Command {
	return &cobra.Command{
		Use:   "record",
		Short: "Record what each commit of releases.yaml has, unless it is recorded already",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tree, g, err := open()
			if err != nil {
				return err
			}
			return compat.Record(cmd.Context(), tree, g, cmd.OutOrStdout())
		},
	}
}
