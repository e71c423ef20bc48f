package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/install"
	"github.com/distort-io/distort/hack/tools/internal/pin"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

func pinCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "pin",
		Short: "Require each sibling at a tag or commit that has its current sources, in go.mod, go.sum and go.work",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tree, err := repo.Open(".")
			if err != nil {
				return err
			}
			return pin.Update(cmd.Context(), tree, git.Repo{Dir: tree.Root}, cmd.OutOrStdout())
		},
	}
}

func installCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "install-test",
		Short: "Run go install for every program at HEAD, from a bare clone and outside the checkout",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tree, err := repo.Open(".")
			if err != nil {
				return err
			}
			g := git.Repo{Dir: tree.Root}
			if err := g.NeedHistory(cmd.Context()); err != nil {
				fmt.Fprintf(cmd.OutOrStdout(), "go install was not tested: %v\n", err)
				return nil
			}
			return install.Run(cmd.Context(), g, cmd.OutOrStdout())
		},
	}
}
