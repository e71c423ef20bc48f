// Package imagescmd is the command line of cmd/images.
package imagescmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
	"github.com/distort-io/distort/hack/tools/internal/images"
	"github.com/distort-io/distort/hack/tools/internal/spdklayer"
)

// archiveRegistry names the images in archives unless the user names them. No such registry exists.
const archiveRegistry = "distort.local"

const platformsUsage = "a `LIST` of linux/amd64 and linux/arm64 (default: the host's architecture)"

type flags struct {
	registry, output, source, platforms, spdkDir string
	modules                                      []string
	basesOnly, refreshBases                      bool
}

// New is the root command.
func New() *cobra.Command {
	var f flags
	cmd := &cobra.Command{
		Use:   "images (--registry HOST/PATH | --output DIR)",
		Short: "Build the images of a checkout and print their Helm values",
		Long: `Build the images of a checkout and print their Helm values.

The bases are Debian packages from DEBIAN_MIRROR, verified with DEBIAN_KEYRING and
cached in ${DISTORT_CACHE:-~/.cache/distort}/images.`,
		Args:          cobra.NoArgs,
		SilenceUsage:  true,
		SilenceErrors: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			builder, err := f.builder(cmd.Context(), cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if f.basesOnly {
				return builder.FillBases(cmd.Context())
			}
			values, err := builder.Build(cmd.Context())
			if err != nil {
				return err
			}
			_, err = cmd.OutOrStdout().Write(values)
			return err
		},
	}
	set := cmd.Flags()
	set.StringVar(&f.registry, "registry", "", "push to this `HOST[:PORT][/PATH]`, with http:// before it for plain HTTP; with --output, only name the images so (default there: "+archiveRegistry+")")
	set.StringVar(&f.output, "output", "", "push nothing, and write OCI archives and values.yaml to this `DIR`")
	set.StringVar(&f.source, "source", ".", "compile the programs of the checkout in this `DIR`")
	set.StringVar(&f.platforms, "platforms", "", platformsUsage)
	set.StringSliceVar(&f.modules, "modules", nil, "build only this `LIST` of manager, agent and csi")
	set.StringVar(&f.spdkDir, "spdk-dir", "", "pack the nvmf_tgt that is built or installed in this `DIR` into the agent's image and into one of its own")
	set.BoolVar(&f.basesOnly, "bases-only", false, "only download the bases into the cache")
	set.BoolVar(&f.refreshBases, "refresh-bases", false, "replace the cached bases with today's Debian packages")
	cmd.AddCommand(releaseBaseCommand(), compareCommand())
	return cmd
}

func (f flags) builder(ctx context.Context, log io.Writer) (images.Builder, error) {
	b := images.Builder{Source: f.source, Output: f.output, RefreshBases: f.refreshBases, Log: log}
	hasDestination := f.registry != "" || f.output != ""
	if !hasDestination && !f.basesOnly {
		return b, errors.New("the images have no destination: set REGISTRY=registry.example.com/team (--registry) to push them, or OUTPUT=DIR (--output) to write archives")
	}
	var err error
	if b.Registry, err = images.ParseRegistry(cmp.Or(f.registry, archiveRegistry)); err != nil {
		return b, err
	}
	if b.Architectures, err = images.ParsePlatforms(f.platforms); err != nil {
		return b, err
	}
	if b.Recipes, err = images.SelectRecipes(f.modules); err != nil {
		return b, err
	}
	if f.spdkDir != "" {
		if !slices.Equal(b.Architectures, []string{runtime.GOARCH}) {
			return b, fmt.Errorf("PLATFORMS %q: with SPDK_DIR it must be this machine's, linux/%s", f.platforms, runtime.GOARCH)
		}
		layer, err := spdklayer.Pack(ctx, f.spdkDir)
		if err != nil {
			return b, err
		}
		b.Recipes = images.WithSPDK(b.Recipes, layer)
	}
	b.Bases, err = baselayer.CacheFromEnvironment(log)
	return b, err
}
