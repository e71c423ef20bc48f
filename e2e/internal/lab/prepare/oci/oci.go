// Package oci writes the images that only the lab has: sidecars, pause and the
// workload. The product's images come from hack/tools/cmd/images.
package oci

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// Entry is a directory, a file or a symbolic link in an image.
type Entry struct {
	// Path in the image.
	Path string
	// Mode is the permission bits; 0 means 0755.
	Mode int64
	// Source is the host's file with the content of a regular file.
	Source string
	// Link is the target of a symbolic link. An entry with neither is a directory.
	Link string
}

// Image is an image of one layer, for Linux on the host's architecture.
type Image struct {
	// Reference is its full name, registry and tag included.
	Reference string
	Entries   []Entry
	Config    v1.Config
}

// Write writes the image to an archive that containerd imports. Equal input gives
// equal bytes.
func Write(file string, image Image) error {
	if err := write(file, image); err != nil {
		return fmt.Errorf("write image %s: %w", image.Reference, err)
	}
	return nil
}

func write(file string, image Image) error {
	tag, err := name.NewTag(image.Reference, name.StrictValidation)
	if err != nil {
		return err
	}
	content, err := archive(image.Entries)
	if err != nil {
		return err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content)), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithCompressionLevel(gzip.NoCompression))
	if err != nil {
		return err
	}
	made, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: runtime.GOARCH, Config: image.Config, RootFS: v1.RootFS{Type: "layers"},
	})
	if err != nil {
		return err
	}
	if made, err = mutate.AppendLayers(made, layer); err != nil {
		return err
	}
	return tarball.WriteToFile(file, tag, made)
}

// archive returns the entries as a tar file, sorted and with the directories above them.
func archive(entries []Entry) ([]byte, error) {
	byPath := map[string]Entry{}
	for _, entry := range entries {
		name := strings.TrimPrefix(path.Clean("/"+entry.Path), "/")
		byPath[name] = entry
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if _, given := byPath[dir]; !given {
				byPath[dir] = Entry{}
			}
		}
	}
	var out bytes.Buffer
	writer := tar.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(byPath)) {
		if err := writeEntry(writer, name, byPath[name]); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if err := writer.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

func writeEntry(writer *tar.Writer, name string, entry Entry) error {
	header := &tar.Header{Name: name, Mode: entry.Mode}
	if header.Mode == 0 {
		header.Mode = 0o755
	}
	var content []byte
	switch {
	case entry.Link != "":
		header.Typeflag, header.Linkname = tar.TypeSymlink, entry.Link
	case entry.Source != "":
		var err error
		if content, err = os.ReadFile(entry.Source); err != nil {
			return err
		}
		header.Typeflag, header.Size = tar.TypeReg, int64(len(content))
	default:
		header.Typeflag, header.Name = tar.TypeDir, name+"/"
	}
	if err := writer.WriteHeader(header); err != nil {
		return err
	}
	_, err := writer.Write(content)
	return err
}
