package images

import (
	"errors"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-containerregistry/pkg/crane"
)

// The layers are unpacked with tar, as the fast lab unpacks them.
func TestProgramRunsByItsEntrypointAndFromUsrBin(t *testing.T) {
	f := newFixture(t)
	f.serve(t, newRegistry())
	f.Recipes = f.Recipes[:1]
	image, err := crane.Pull(f.build(t)["manager"])
	check(t, err)
	root := t.TempDir()
	// Only root can empty ko's read-only directories.
	t.Cleanup(func() { check(t, exec.Command("chmod", "-R", "u+w", root).Run()) })
	layers, err := image.Layers()
	check(t, err)
	for _, layer := range layers {
		content, err := layer.Uncompressed()
		check(t, err)
		extract := exec.Command("tar", "--extract", "--directory", root)
		extract.Stdin = content
		check(t, errors.Join(extract.Run(), content.Close()))
	}
	config, err := image.ConfigFile()
	check(t, err)
	for _, path := range []string{config.Config.Entrypoint[0], "/usr/bin/distort-manager"} {
		if out, err := exec.Command(filepath.Join(root, path)).CombinedOutput(); string(out) != "first\n" {
			t.Errorf("%s prints %q, %v, want the program's output", path, out, err)
		}
	}
	if want := []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin:/ko-app", "KO_DATA_PATH=/var/run/ko"}; !slices.Equal(config.Config.Env, want) {
		t.Errorf("the environment is %q, want %q", config.Config.Env, want)
	}
}
