package images

import (
	"bytes"
	"debug/elf"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/crane"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

func TestArchivesNameTheirImagesAsTheValuesDo(t *testing.T) {
	f := newFixture(t)
	f.Output = filepath.Join(t.TempDir(), "new", "directory")
	references := f.build(t)
	saved, err := os.ReadFile(filepath.Join(f.Output, "values.yaml"))
	check(t, err)
	for module, user := range map[string]string{"manager": "65532:65532", "agent": "0:0", "csi": "0:0"} {
		dir := t.TempDir()
		check(t, exec.Command("tar", "-C", dir, "-xf", filepath.Join(f.Output, "distort-"+module+".oci.tar")).Run())
		index, err := layout.ImageIndexFromPath(dir)
		check(t, err)
		manifest, err := index.IndexManifest()
		check(t, err)
		entry := manifest.Manifests[0]
		want := "distort.local/distort-" + module + "@" + entry.Digest.String()
		if got := entry.Annotations["io.containerd.image.name"]; got != want || references[module] != want || !bytes.Contains(saved, []byte(entry.Digest.Hex)) {
			t.Errorf("the archive names %s and the values %s, want %s, also in\n%s", got, references[module], want, saved)
		}
		image, err := index.Image(entry.Digest)
		check(t, err)
		wantImage(t, image, module, runtime.GOARCH)
		if config, _ := image.ConfigFile(); config.Config.User != user {
			t.Errorf("%s runs as %q, want %q", module, config.Config.User, user)
		}
	}
	if entries, _ := os.ReadDir(f.Output); len(entries) != 4 {
		t.Errorf("the output holds %v, want three archives and the values", entries)
	}
}

func TestDigestsChangeOnlyWithTheirInputs(t *testing.T) {
	first, second := newFixture(t), newFixture(t)
	first.Output, second.Output = t.TempDir(), t.TempDir()
	before := first.build(t)
	if again := second.build(t); !maps.Equal(before, again) {
		t.Errorf("the same source in another directory gives %v, want %v", again, before)
	}
	second.writeProgram(t, second.Recipes[1], "second")
	for module, reference := range second.build(t) {
		if changed := reference != before[module]; changed != (module == "agent") {
			t.Errorf("after a change of the agent, %s changed: %t", module, changed)
		}
	}
}

func TestPushedIndexHasAnImageForEachPlatform(t *testing.T) {
	f := newFixture(t)
	f.serve(t, newRegistry())
	f.Recipes, f.Architectures = f.Recipes[2:], architectures
	reference := f.build(t)["csi"]
	for _, arch := range architectures {
		image, err := crane.Pull(reference, crane.WithPlatform(&v1.Platform{OS: "linux", Architecture: arch}))
		check(t, err)
		check(t, validate.Image(image))
		wantImage(t, image, "csi", arch)
	}
	repository, digest, _ := strings.Cut(reference, "@sha256:")
	if tags, err := crane.ListTags(repository); !slices.Equal(tags, []string{"dev-" + digest[:12]}) {
		t.Errorf("tags are %v, %v, want one that begins the digest %s", tags, err, digest)
	}
}

// wantImage fails unless the image runs the module's program on its first base.
func wantImage(t *testing.T, image v1.Image, module, arch string) {
	t.Helper()
	config, err := image.ConfigFile()
	check(t, err)
	if want := "/ko-app/distort-" + module; !slices.Equal(config.Config.Entrypoint, []string{want}) || config.OS != "linux" || config.Architecture != arch {
		t.Fatalf("the configuration is %+v, want %s on linux/%s", config, want, arch)
	}
	files := filesOf(t, image)
	if got := string(files["base"]); got != "first "+arch {
		t.Errorf("the base is %q, want the first of %s", got, arch)
	}
	program, err := elf.NewFile(bytes.NewReader(files["ko-app/distort-"+module]))
	check(t, err)
	if want := map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}[arch]; program.Machine != want {
		t.Errorf("the program is for %v, want %v", program.Machine, want)
	}
}

func TestBuildRefusesBadDirectories(t *testing.T) {
	t.Run("source is no checkout", func(t *testing.T) {
		f := newFixture(t)
		f.Source, f.Output = t.TempDir(), t.TempDir()
		f.wantRefusal(t, "is not the root of a checkout")
	})
	t.Run("output is a file", func(t *testing.T) {
		f := newFixture(t)
		f.Output = filepath.Join(f.Source, "go.mod")
		f.wantRefusal(t, "name another directory in OUTPUT")
	})
	t.Run("too little space", func(t *testing.T) {
		if err := checkDirectory(t.TempDir(), "OUTPUT", math.MaxUint64); err == nil || !strings.Contains(err.Error(), "MiB free and needs") {
			t.Errorf("checkDirectory fails with %v, want a lack of space", err)
		}
	})
}

func TestCompileErrorIsShownAndLeavesNoValues(t *testing.T) {
	f := newFixture(t)
	f.Output = t.TempDir()
	f.build(t)
	f.writeProgram(t, f.Recipes[0], "second")
	f.writeProgram(t, f.Recipes[2], "` + missing + `")
	if _, err := f.Build(t.Context()); err == nil || !strings.Contains(f.progress.String(), "undefined: missing") {
		t.Errorf("Build fails with %v after\n%s", err, f.progress)
	}
	if _, err := os.Stat(filepath.Join(f.Output, "values.yaml")); err == nil {
		t.Error("values.yaml still names an archive that was replaced")
	}
}
