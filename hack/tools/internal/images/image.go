package images

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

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

// appendLayers returns the image with a layer for each tar file.
func (b Builder) appendLayers(image v1.Image, contents ...[]byte) (v1.Image, error) {
	var layers []v1.Layer
	for _, content := range contents {
		layer, err := b.newLayer(content)
		if err != nil {
			return nil, err
		}
		layers = append(layers, layer)
	}
	return mutate.AppendLayers(image, layers...)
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

// tarHeaders returns a tar file of entries that have no content.
func tarHeaders(headers ...*tar.Header) ([]byte, error) {
	var layer bytes.Buffer
	files := tar.NewWriter(&layer)
	for _, header := range headers {
		if err := files.WriteHeader(header); err != nil {
			return nil, err
		}
	}
	err := files.Close()
	return layer.Bytes(), err
}

// writeFile adds a file that is owned by root and has no time.
func writeFile(files *tar.Writer, name string, mode int64, content []byte) error {
	if err := files.WriteHeader(&tar.Header{Name: name, Mode: mode, Size: int64(len(content)), ModTime: time.Unix(0, 0)}); err != nil {
		return err
	}
	_, err := files.Write(content)
	return err
}
