package images

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// searchPath also serves the programs that the agent runs on the host through nsenter.
const searchPath = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"

// artifact is an image, or an index of images for several platforms.
type artifact interface {
	partial.Describable
	partial.WithRawManifest
}

// newLayer returns the layer of a tar file. Layers in archives are not
// compressed: they cross no network, and importing them takes less CPU time.
func (b Builder) newLayer(content []byte) (v1.Layer, error) {
	if b.Output != "" {
		return static.NewLayer(content, types.OCIUncompressedLayer), nil
	}
	return tarball.LayerFromOpener(
		func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content)), nil },
		tarball.WithMediaType(types.OCILayer), tarball.WithCompressionLevel(gzip.BestSpeed), tarball.WithCompressedCaching)
}

func emptyImage() v1.Image {
	return mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
}

// baseImage returns the image of a base that is in the cache.
func (b Builder) baseImage(recipe Recipe, arch string) (v1.Image, error) {
	content, err := os.ReadFile(b.Bases.Path(recipe.base(), arch))
	if err != nil {
		return nil, err
	}
	layer, err := b.newLayer(content)
	if err != nil {
		return nil, err
	}
	image, err := mutate.ConfigFile(emptyImage(), &v1.ConfigFile{
		OS: "linux", Architecture: arch, Created: v1.Time{Time: time.Unix(0, 0).UTC()},
		RootFS: v1.RootFS{Type: "layers"}, Config: v1.Config{Env: []string{searchPath}},
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(image, layer)
}

// addProgram returns the image that runs the program on the base.
func (b Builder) addProgram(image v1.Image, recipe Recipe, program string) (v1.Image, error) {
	var layers [][]byte
	if recipe.spdk != nil {
		layers = append(layers, recipe.spdk)
	}
	if recipe.compiled() {
		content, err := os.ReadFile(program)
		if err != nil {
			return nil, err
		}
		var buffer bytes.Buffer
		files := tar.NewWriter(&buffer)
		if err := errors.Join(writeFile(files, recipe.entrypoint()[1:], 0o755, content), files.Close()); err != nil {
			return nil, err
		}
		layers = append(layers, buffer.Bytes())
	}
	for _, content := range layers {
		layer, err := b.newLayer(content)
		if err != nil {
			return nil, err
		}
		if image, err = mutate.AppendLayers(image, layer); err != nil {
			return nil, err
		}
	}
	return mutate.Config(image, v1.Config{Entrypoint: []string{recipe.entrypoint()}, User: recipe.User, Env: []string{searchPath}})
}

// combine returns the only image, or the index of several.
func combine(images []v1.Image) (artifact, error) {
	if len(images) == 1 {
		return images[0], nil
	}
	var index v1.ImageIndex = empty.Index
	for _, image := range images {
		config, err := image.ConfigFile()
		if err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: config.Platform()}})
	}
	return index, nil
}

// writeFile adds a file that is owned by root and has no time.
func writeFile(files *tar.Writer, name string, mode int64, content []byte) error {
	if err := files.WriteHeader(&tar.Header{Name: name, Mode: mode, Size: int64(len(content)), ModTime: time.Unix(0, 0)}); err != nil {
		return err
	}
	_, err := files.Write(content)
	return err
}
