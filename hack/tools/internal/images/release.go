package images

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
)

const (
	// baseSuffix ends the name of the repository that keeps the bases of releases.
	baseSuffix    = "-base"
	sbomMediaType = "text/spdx+json"
)

// releaseBases returns the bases that the registry keeps for the version. The
// first run pushes them, built from today's packages. Debian's packages change
// from day to day, and a version that is built again must keep its digest.
func (b Builder) releaseBases(ctx context.Context, recipe Recipe) ([]v1.Image, error) {
	repository, err := b.Registry.repository(recipe.Name() + baseSuffix)
	if err != nil {
		return nil, err
	}
	tag := repository.Tag(b.Release)
	// Some registries deny access to a repository that does not exist yet.
	_, err = remote.Head(tag, remoteOptions(ctx)...)
	if slices.Contains([]int{http.StatusNotFound, http.StatusForbidden, http.StatusUnauthorized}, statusOf(err)) {
		err = b.pushBases(ctx, recipe)
	}
	if err != nil {
		return nil, fmt.Errorf("base %s: %w", tag, err)
	}
	var bases []v1.Image
	for _, arch := range b.Architectures {
		base, err := remote.Image(tag, append(remoteOptions(ctx), remote.WithPlatform(v1.Platform{OS: "linux", Architecture: arch}))...)
		if err != nil {
			return nil, fmt.Errorf("base %s: %w", tag, err)
		}
		config, err := base.ConfigFile()
		if err != nil {
			return nil, fmt.Errorf("base %s: %w", tag, err)
		}
		if config.Architecture != arch {
			return nil, fmt.Errorf("base %s is for linux/%s only: a version keeps the platforms of its first release", tag, config.Architecture)
		}
		bases = append(bases, base)
	}
	return bases, nil
}

func (b Builder) pushBases(ctx context.Context, recipe Recipe) error {
	b.Recipes, b.RefreshBases = []Recipe{recipe}, true
	if err := b.FillBases(ctx); err != nil {
		return err
	}
	bases, err := b.cachedBases(recipe)
	if err != nil {
		return err
	}
	all, err := combine(bases)
	if err != nil {
		return err
	}
	return b.Registry.push(ctx, recipe.Name()+baseSuffix, b.Release, all)
}

// attachSBOM pushes the program's SBOM under the tag where cosign looks for that of image.
func (b Builder) attachSBOM(ctx context.Context, recipe Recipe, image artifact, program string) error {
	syft := exec.CommandContext(ctx, "syft", "scan", "--quiet", "file:"+program,
		"--source-name", recipe.Name(), "--source-version", b.Release, "--output", "spdx-json")
	syft.Stderr = b.Log
	document, err := syft.Output()
	if err != nil {
		return fmt.Errorf("SBOM of %s: syft: %w", recipe.Name(), err)
	}
	sbom, err := mutate.AppendLayers(emptyImage(), static.NewLayer(document, sbomMediaType))
	if err != nil {
		return err
	}
	digest, err := image.Digest()
	if err != nil {
		return err
	}
	return b.Registry.push(ctx, recipe.Name(), digest.Algorithm+"-"+digest.Hex+".sbom", sbom)
}

// attachSBOMs gives each platform's image the SBOM of its program. Their index
// gets that of the first platform.
func (b Builder) attachSBOMs(ctx context.Context, recipe Recipe, all artifact, images []v1.Image, programs []string) error {
	for i, image := range images {
		if err := b.attachSBOM(ctx, recipe, image, programs[i]); err != nil {
			return err
		}
	}
	if len(images) == 1 {
		return nil
	}
	return b.attachSBOM(ctx, recipe, all, programs[0])
}
