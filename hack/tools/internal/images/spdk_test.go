package images

import (
	"archive/tar"
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/google/go-containerregistry/pkg/crane"

	"github.com/distort-io/distort/hack/tools/internal/spdklayer"
)

func TestSPDKGoesIntoItsOwnImageAndTheAgents(t *testing.T) {
	f := newFixture(t)
	f.serve(t, newRegistry())
	var layer bytes.Buffer
	files := tar.NewWriter(&layer)
	check(t, errors.Join(writeFile(files, spdklayer.Target[1:], 0o755, []byte("target")), files.Close()))
	f.Recipes = WithSPDK(f.Recipes, layer.Bytes())
	f.writeBases(t, "first")
	references := f.build(t)
	for module, want := range map[string]struct {
		entrypoint string
		target     bool
	}{"spdk": {spdklayer.Target, true}, "agent": {"/ko-app/distort-agent", true}, "csi": {"/ko-app/distort-csi", false}} {
		image, err := crane.Pull(references[module])
		check(t, err)
		config, err := image.ConfigFile()
		check(t, err)
		files := filesOf(t, image)
		if _, target := files[spdklayer.Target[1:]]; target != want.target || files[want.entrypoint[1:]] == nil || !slices.Equal(config.Config.Entrypoint, []string{want.entrypoint}) {
			t.Errorf("%s runs %q and has a target: %t; want %+v", module, config.Config.Entrypoint, target, want)
		}
	}
}
