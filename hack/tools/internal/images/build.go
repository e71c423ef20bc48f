package images

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
)

const valuesFile = "values.yaml"

// Builder builds images and delivers them to a registry or a directory.
type Builder struct {
	// Source is the root of the checkout whose programs are compiled.
	Source        string
	Recipes       []Recipe
	Architectures []string
	// Registry names the images, and receives them unless Output is set.
	Registry Registry
	// Output is the directory for archives and values.
	Output string
	// Release is the version that is published, if one is: the images get it as
	// their tag, have SBOMs, and keep the bases that the version got first.
	Release string
	Bases   baselayer.Cache
	// RefreshBases replaces cached bases with today's packages.
	RefreshBases bool
	// Log receives the progress.
	Log io.Writer
}

// Build delivers the images and returns the Helm values that name them. What
// can be checked is checked before anything is compiled.
func (b Builder) Build(ctx context.Context) ([]byte, error) {
	if err := b.check(ctx); err != nil {
		return nil, err
	}
	if b.Release == "" {
		if err := b.FillBases(ctx); err != nil {
			return nil, err
		}
	}
	scratch, err := os.MkdirTemp("", "distort-images-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	values := []byte("images:\n")
	for _, recipe := range b.Recipes {
		digest, err := b.buildImage(ctx, recipe, scratch)
		if err != nil {
			return nil, err
		}
		values = fmt.Appendf(values, "  %s:\n    repository: %q\n    digest: %q\n", recipe.Module, b.Registry.imageName(recipe.Name()), digest)
	}
	if b.Output != "" {
		if err := os.WriteFile(filepath.Join(b.Output, valuesFile), values, 0o644); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// FillBases downloads the bases that are not in the cache.
func (b Builder) FillBases(ctx context.Context) error {
	if err := checkDirectory(b.Bases.Dir, "DISTORT_CACHE", uint64(len(b.Architectures))*basesSpace); err != nil {
		return err
	}
	var bases []baselayer.Base
	for _, recipe := range b.Recipes {
		bases = append(bases, recipe.base())
	}
	for _, arch := range b.Architectures {
		if err := b.Bases.Fill(ctx, bases, arch, b.RefreshBases); err != nil {
			return err
		}
	}
	return nil
}

func (b Builder) check(ctx context.Context) error {
	if err := b.checkSource(); err != nil {
		return err
	}
	if b.Release != "" {
		if _, err := exec.LookPath("syft"); err != nil {
			return fmt.Errorf("a release needs syft for its SBOMs; make release-publish installs it: %w", err)
		}
	}
	platforms := uint64(len(b.Architectures))
	if err := checkCompilerSpace(ctx, platforms); err != nil {
		return err
	}
	if b.Output != "" {
		return checkDirectory(b.Output, "OUTPUT", platforms*outputSpace)
	}
	for _, recipe := range b.Recipes {
		if err := b.Registry.checkPush(ctx, recipe.Name()); err != nil {
			return err
		}
	}
	return nil
}

func (b Builder) cachedBases(recipe Recipe) ([]v1.Image, error) {
	var bases []v1.Image
	for _, arch := range b.Architectures {
		base, err := b.baseImage(recipe, arch)
		if err != nil {
			return nil, err
		}
		bases = append(bases, base)
	}
	return bases, nil
}

// bases returns a recipe's base for each architecture.
func (b Builder) bases(ctx context.Context, recipe Recipe) ([]v1.Image, error) {
	if b.Release != "" {
		return b.releaseBases(ctx, recipe)
	}
	return b.cachedBases(recipe)
}

func (b Builder) buildImage(ctx context.Context, recipe Recipe, scratch string) (v1.Hash, error) {
	bases, err := b.bases(ctx, recipe)
	if err != nil {
		return v1.Hash{}, err
	}
	images, programs := make([]v1.Image, len(bases)), make([]string, len(bases))
	for i, arch := range b.Architectures {
		if recipe.compiled() {
			if programs[i], err = b.compile(ctx, recipe, arch, scratch); err != nil {
				return v1.Hash{}, err
			}
		}
		if images[i], err = b.addProgram(bases[i], recipe, programs[i]); err != nil {
			return v1.Hash{}, err
		}
	}
	all, err := combine(images)
	if err != nil {
		return v1.Hash{}, err
	}
	if b.Release != "" {
		if err := b.attachSBOMs(ctx, recipe, all, images, programs); err != nil {
			return v1.Hash{}, err
		}
	}
	return b.deliver(ctx, recipe, all)
}

func (b Builder) deliver(ctx context.Context, recipe Recipe, image artifact) (v1.Hash, error) {
	digest, err := image.Digest()
	if err != nil {
		return v1.Hash{}, err
	}
	name := b.Registry.imageName(recipe.Name())
	if b.Output != "" {
		path := filepath.Join(b.Output, recipe.Name()+archiveSuffix)
		// The values of an earlier run must not outlive the archives that they name.
		if err := os.Remove(filepath.Join(b.Output, valuesFile)); err != nil && !os.IsNotExist(err) {
			return v1.Hash{}, err
		}
		fmt.Fprintf(b.Log, "writing %s\n", path)
		return digest, writeArchive(path, name+"@"+digest.String(), image)
	}
	tag := b.Release
	if tag == "" {
		// Registries collect images without a tag as garbage.
		tag = "dev-" + digest.Hex[:12]
	}
	fmt.Fprintf(b.Log, "pushing %s:%s\n", name, tag)
	return digest, b.Registry.push(ctx, recipe.Name(), tag, image)
}
