package images

import (
	"archive/tar"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

const (
	archiveSuffix = ".oci.tar"
	// nameAnnotation is the name that containerd gives an image which it imports.
	nameAnnotation = "io.containerd.image.name"
)

// writeArchive writes an OCI layout in a tar file, which names the image as
// reference. The file is replaced only by a complete one.
func writeArchive(path, reference string, image artifact) error {
	scratch, err := os.MkdirTemp(filepath.Dir(path), ".images-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	dir, partial := filepath.Join(scratch, "layout"), filepath.Join(scratch, "archive")
	index := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{
		Add: image, Descriptor: v1.Descriptor{Annotations: map[string]string{nameAnnotation: reference}},
	})
	if _, err := layout.Write(dir, index); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := tarDirectory(partial, os.DirFS(dir)); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return os.Rename(partial, path)
}

func tarDirectory(path string, dir fs.FS) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	files := tar.NewWriter(file)
	err = fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(dir, name)
		if err != nil {
			return err
		}
		return writeFile(files, name, 0o644, content)
	})
	return errors.Join(err, files.Close(), file.Close())
}
