package images

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// baseSuffix ends the name of the repository that keeps the bases of releases.
const baseSuffix = "-base"

// ReleaseBase returns the reference, with its digest, of the base that the registry
// keeps for the version. The first call pushes the base.
// Debian's packages change from day to day, and a version that is built again must
// keep its digest.
func (b Builder) ReleaseBase(ctx context.Context, recipe Recipe, version string) (string, error) {
	name := recipe.Name() + baseSuffix
	if err := b.Registry.checkPush(ctx, name); err != nil {
		return "", err
	}
	reference := b.Registry.imageName(name) + ":" + version
	base, err := b.getOrPushBase(ctx, recipe, version)
	if err != nil {
		return "", fmt.Errorf("base %s: %w", reference, err)
	}
	kept, err := architecturesOf(base)
	if err != nil {
		return "", fmt.Errorf("base %s: %w", reference, err)
	}
	// ko would leave out a platform that the base lacks, and report nothing.
	if !slices.Equal(kept, b.Architectures) {
		return "", fmt.Errorf("base %s is for %v, not for %v: a version keeps the platforms of its first release", reference, kept, b.Architectures)
	}
	return reference + "@" + base.Digest.String(), nil
}

func (b Builder) getOrPushBase(ctx context.Context, recipe Recipe, version string) (*remote.Descriptor, error) {
	repository, err := b.Registry.repository(recipe.Name() + baseSuffix)
	if err != nil {
		return nil, err
	}
	base, err := remote.Get(repository.Tag(version), remoteOptions(ctx)...)
	// Some registries deny access to a repository that does not exist yet.
	missing := slices.Contains([]int{http.StatusNotFound, http.StatusForbidden, http.StatusUnauthorized}, statusOf(err))
	if !missing {
		return base, err
	}
	if err := b.pushBase(ctx, recipe, version); err != nil {
		return nil, err
	}
	return remote.Get(repository.Tag(version), remoteOptions(ctx)...)
}

func (b Builder) pushBase(ctx context.Context, recipe Recipe, version string) error {
	b.Recipes = []Recipe{recipe}
	if err := b.FillBases(ctx); err != nil {
		return err
	}
	var bases []v1.Image
	for _, arch := range b.Architectures {
		base, err := b.baseImage(recipe, arch)
		if err != nil {
			return err
		}
		bases = append(bases, base)
	}
	all, err := combine(bases)
	if err != nil {
		return err
	}
	return b.Registry.push(ctx, recipe.Name()+baseSuffix, version, all)
}

// architecturesOf returns the architecture of an image, or those of the images of an index.
func architecturesOf(base *remote.Descriptor) ([]string, error) {
	if base.MediaType.IsImage() {
		image, err := base.Image()
		if err != nil {
			return nil, err
		}
		config, err := image.ConfigFile()
		if err != nil {
			return nil, err
		}
		return []string{config.Architecture}, nil
	}
	index, err := v1.ParseIndexManifest(bytes.NewReader(base.Manifest))
	if err != nil {
		return nil, err
	}
	var archs []string
	for _, image := range index.Manifests {
		if image.Platform != nil {
			archs = append(archs, image.Platform.Architecture)
		}
	}
	return archs, nil
}
