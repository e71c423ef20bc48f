package imagescmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/hack/tools/internal/imagediff"
	"github.com/distort-io/distort/hack/tools/internal/images"
)

func compareCommand() *cobra.Command {
	var platforms string
	cmd := &cobra.Command{
		Use:   "compare IMAGE IMAGE",
		Short: "Fail unless two images in registries have the same files and configuration",
		Long: `Fail unless two images in registries have the same files and configuration.

Their programs may differ in the commit and in the versions of our own modules.`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			architectures, err := images.ParsePlatforms(platforms)
			if err != nil {
				return err
			}
			for _, arch := range architectures {
				differences, err := imagediff.Remote(cmd.Context(), args[0], args[1], arch)
				if err != nil {
					return err
				}
				if len(differences) > 0 {
					return fmt.Errorf("%s (-) and %s (+) differ for linux/%s:\n%s", args[0], args[1], arch, strings.Join(differences, "\n"))
				}
				fmt.Fprintf(cmd.OutOrStdout(), "%s and %s have the same files and configuration for linux/%s\n", args[0], args[1], arch)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&platforms, "platforms", "", platformsUsage)
	return cmd
}
