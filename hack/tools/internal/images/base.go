package images

import (
	"archive/tar"
	"context"
	"os"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
)

// searchPath also serves the programs that the agent runs on the host through nsenter.
const searchPath = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"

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

// baseImage returns all of a recipe's image but its program. The packages must be in the cache.
func (b Builder) baseImage(recipe Recipe, arch string) (v1.Image, error) {
	packages, err := os.ReadFile(b.Bases.Path(recipe.base(), arch))
	if err != nil {
		return nil, err
	}
	layers := [][]byte{packages}
	if recipe.spdk != nil {
		layers = append(layers, recipe.spdk)
	}
	if recipe.compiled() {
		link, err := tarHeaders(programLink(recipe))
		if err != nil {
			return nil, err
		}
		layers = append(layers, link)
	}
	image, err := mutate.ConfigFile(emptyImage(), &v1.ConfigFile{
		OS: "linux", Architecture: arch, Created: v1.Time{Time: time.Unix(0, 0).UTC()},
		RootFS: v1.RootFS{Type: "layers"}, Config: v1.Config{User: recipe.User, Env: []string{searchPath}},
	})
	if err != nil {
		return nil, err
	}
	return b.appendLayers(image, layers...)
}

// programLink is the path by which users know the program. The link is relative, so
// that it also works in an image that is unpacked into a directory.
func programLink(recipe Recipe) *tar.Header {
	return &tar.Header{Typeflag: tar.TypeSymlink, Name: "usr/bin/" + recipe.Name(), Linkname: "../.." + recipe.programPath(), Mode: 0o777}
}
