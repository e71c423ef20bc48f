package imagescmd

import (
	"fmt"

	"github.com/spf13/cobra"
	"golang.org/x/mod/semver"
)

func releaseBaseCommand() *cobra.Command {
	f := flags{refreshBases: true}
	cmd := &cobra.Command{
		Use:   "release-base --registry HOST/PATH MODULE VERSION",
		Short: "Print the reference of the base on which goreleaser builds a version's image",
		Long: `Print the reference of the base on which goreleaser builds a version's image.

The first run for a version builds the base from today's Debian packages and pushes it.`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			module, version := args[0], args[1]
			if !semver.IsValid(version) || semver.Canonical(version) != version {
				return fmt.Errorf("%q is not a version such as v0.1.0", version)
			}
			f.modules = []string{module}
			builder, err := f.builder(cmd.Context(), cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			reference, err := builder.ReleaseBase(cmd.Context(), builder.Recipes[0], version)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), reference)
			return err
		},
	}
	cmd.Flags().StringVar(&f.registry, "registry", "", "keep the base in this `HOST[:PORT][/PATH]`")
	cmd.Flags().StringVar(&f.platforms, "platforms", "", platformsUsage)
	cobra.CheckErr(cmd.MarkFlagRequired("registry"))
	return cmd
}
