package images

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
	"github.com/distort-io/distort/hack/tools/internal/spdklayer"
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
	Bases  baselayer.Cache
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
	if err := b.FillBases(ctx); err != nil {
		return nil, err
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

func (b Builder) check(ctx context.Context) error {
	if err := b.checkSource(); err != nil {
		return err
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

func (b Builder) buildImage(ctx context.Context, recipe Recipe, scratch string) (v1.Hash, error) {
	var images []v1.Image
	for _, arch := range b.Architectures {
		image, err := b.platformImage(ctx, recipe, arch, scratch)
		if err != nil {
			return v1.Hash{}, err
		}
		images = append(images, image)
	}
	all, err := combine(images)
	if err != nil {
		return v1.Hash{}, err
	}
	return b.deliver(ctx, recipe, all)
}

// platformImage returns the recipe's image for one architecture.
func (b Builder) platformImage(ctx context.Context, recipe Recipe, arch, scratch string) (v1.Image, error) {
	base, err := b.baseImage(recipe, arch)
	if err != nil {
		return nil, err
	}
	if !recipe.compiled() {
		return mutate.Config(base, v1.Config{Entrypoint: []string{spdklayer.Target}, User: recipe.User, Env: []string{searchPath}})
	}
	program, err := b.compile(ctx, recipe, arch, scratch)
	if err != nil {
		return nil, err
	}
	return b.addProgram(base, recipe, program)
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
	// Registries collect images without a tag as garbage.
	tag := "dev-" + digest.Hex[:12]
	fmt.Fprintf(b.Log, "pushing %s:%s\n", name, tag)
	return digest, b.Registry.push(ctx, recipe.Name(), tag, image)
}
