package imagediff

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// description has what a container can see of an image, by subject. It leaves out
// times, history, annotations and compression. No value is empty.
type description map[string]string

func describe(image v1.Image) (description, error) {
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	runtime, err := json.Marshal(config.Config)
	if err != nil {
		return nil, err
	}
	layers, err := image.Layers()
	if err != nil {
		return nil, err
	}
	d := description{"platform": config.OS + "/" + config.Architecture, "configuration": string(runtime)}
	for i, layer := range layers {
		name := fmt.Sprintf("layer %d", i+1)
		if err := d.addLayer(name, layer, config.Config.Entrypoint); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return d, nil
}

func (d description) addLayer(name string, layer v1.Layer, entrypoint []string) error {
	stream, err := layer.Uncompressed()
	if err != nil {
		return err
	}
	defer stream.Close()
	files := tar.NewReader(stream)
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		content, err := io.ReadAll(files)
		if err != nil {
			return err
		}
		subject := name + " " + header.Name
		d[subject] = describeHeader(header)
		if slices.Contains(entrypoint, header.Name) {
			if err := d.addProgram(subject, content); err != nil {
				return fmt.Errorf("entrypoint %s: %w", header.Name, err)
			}
		} else if len(content) > 0 {
			d[subject+" content"] = fmt.Sprintf("sha256:%x", sha256.Sum256(content))
		}
	}
}

// describeHeader includes the PAX records, which hold extended attributes such as capabilities.
func describeHeader(h *tar.Header) string {
	return fmt.Sprintf("type %c, mode %04o, owner %d:%d, link %q, device %d:%d, records %q",
		h.Typeflag, h.Mode, h.Uid, h.Gid, h.Linkname, h.Devmajor, h.Devminor, h.PAXRecords)
}
