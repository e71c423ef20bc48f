package images

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"path"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

// ko has no settings for these. make release-rehearsal fails when ko changes one.
const (
	koProgramDir = "/ko-app"
	koDataDir    = "/var/run/ko"
	koMode       = 0o555
)

// addProgram adds to the image what ko adds to the base of a release: a layer with
// an empty data directory, a layer with the program, the entrypoint and two variables.
func (b Builder) addProgram(image v1.Image, recipe Recipe, program string) (v1.Image, error) {
	dataLayer, err := tarHeaders(koDirectory("/var"), koDirectory("/var/run"), koDirectory(koDataDir))
	if err != nil {
		return nil, err
	}
	programLayer, err := tarProgram(recipe.programPath(), program)
	if err != nil {
		return nil, err
	}
	image, err = b.appendLayers(image, dataLayer, programLayer)
	if err != nil {
		return nil, err
	}
	return mutate.Config(image, v1.Config{
		Entrypoint: []string{recipe.programPath()},
		User:       recipe.User,
		Env:        []string{searchPath + ":" + koProgramDir, "KO_DATA_PATH=" + koDataDir},
	})
}

func koDirectory(name string) *tar.Header {
	return &tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: koMode}
}

// tarProgram returns a layer that has the file program at the path name.
func tarProgram(name, program string) ([]byte, error) {
	content, err := os.ReadFile(program)
	if err != nil {
		return nil, err
	}
	var layer bytes.Buffer
	files := tar.NewWriter(&layer)
	if err := files.WriteHeader(koDirectory(path.Base(koProgramDir))); err != nil {
		return nil, err
	}
	err = errors.Join(writeFile(files, name, koMode, content), files.Close())
	return layer.Bytes(), err
}
