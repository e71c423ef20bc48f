// Package layers is the fast lab's image store: a directory with each layer unpacked once.
// The nodes mount that directory, so a new image needs no copy into a guest.
package layers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/distort-io/distort/e2e/internal/command"
)

// nameAnnotation has the reference of an image in an OCI layout.
const nameAnnotation = "io.containerd.image.name"

// Store is the path of the directory.
type Store string

// Image is what a container needs of an image.
type Image struct {
	// Layers are directories of the store, the topmost first.
	Layers []string
	Config v1.Config
}

// Find returns an image that was added.
func (s Store) Find(reference string) (Image, error) {
	var image Image
	text, err := os.ReadFile(s.record(reference))
	if err != nil {
		return image, fmt.Errorf("the lab has no image %q: %w", reference, err)
	}
	return image, json.Unmarshal(text, &image)
}

// Alias gives an image a further name.
func (s Store) Alias(reference, name string) error {
	return errors.Join(os.RemoveAll(s.record(name)), os.Symlink(filepath.Base(s.record(reference)), s.record(name)))
}

func (s Store) record(reference string) string {
	return filepath.Join(string(s), url.QueryEscape(reference)+".json")
}

// Add unpacks the image in an archive, which is an OCI layout or in the format of docker save.
func (s Store) Add(ctx context.Context, archive string) error {
	if err := s.add(ctx, archive); err != nil {
		return fmt.Errorf("unpack image %s: %w", archive, err)
	}
	return nil
}

func (s Store) add(ctx context.Context, archive string) error {
	if err := os.MkdirAll(string(s), 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(string(s), ".new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	reference, image, err := open(ctx, archive, scratch)
	if err != nil {
		return err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return err
	}
	added := Image{Config: config.Config}
	for _, id := range slices.Backward(config.RootFS.DiffIDs) {
		added.Layers = append(added.Layers, id.Hex)
		if err := s.unpack(ctx, image, id, scratch); err != nil {
			return err
		}
	}
	text, err := json.Marshal(added)
	if err != nil {
		return err
	}
	return os.WriteFile(s.record(reference), text, 0o644)
}

func (s Store) unpack(ctx context.Context, image v1.Image, id v1.Hash, scratch string) error {
	dir, partial := filepath.Join(string(s), id.Hex), filepath.Join(scratch, id.Hex)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	layer, err := image.LayerByDiffID(id)
	if err != nil {
		return err
	}
	content, err := layer.Uncompressed()
	if err != nil {
		return err
	}
	defer content.Close()
	if err := os.Mkdir(partial, 0o755); err != nil {
		return err
	}
	if err := (command.Runner{}).Pipe(ctx, content, nil, "tar", "--extract", "--numeric-owner", "--directory", partial); err != nil {
		return err
	}
	return os.Rename(partial, dir)
}

// open returns the only image of an archive.
func open(ctx context.Context, archive, scratch string) (reference string, image v1.Image, err error) {
	if err := (command.Runner{}).Run(ctx, "tar", "--extract", "--file", archive, "--directory", scratch); err != nil {
		return "", nil, err
	}
	if text, err := os.ReadFile(filepath.Join(scratch, "manifest.json")); err == nil {
		var manifest tarball.Manifest
		if err := json.Unmarshal(text, &manifest); err != nil || len(manifest) != 1 || len(manifest[0].RepoTags) != 1 {
			return "", nil, errors.Join(errors.New("it must have one image with one tag"), err)
		}
		image, err = tarball.ImageFromPath(archive, nil)
		return manifest[0].RepoTags[0], image, err
	}
	index, err := layout.ImageIndexFromPath(scratch)
	if err != nil {
		return "", nil, err
	}
	manifest, err := index.IndexManifest()
	if err != nil || len(manifest.Manifests) != 1 {
		return "", nil, errors.Join(errors.New("it must have one image"), err)
	}
	image, err = index.Image(manifest.Manifests[0].Digest)
	return manifest.Manifests[0].Annotations[nameAnnotation], image, err
}
