package images

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
)

// fixture is a Builder of tiny programs whose bases are in its cache already.
type fixture struct {
	Builder
	progress *bytes.Buffer
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	// The keychain finds none of the user's credentials.
	config := t.TempDir()
	t.Setenv("DOCKER_CONFIG", config)
	write(t, filepath.Join(config, "config.json"), "{}")

	progress := &bytes.Buffer{}
	f := &fixture{progress: progress, Builder: Builder{
		Source: t.TempDir(), Recipes: Recipes(), Architectures: []string{runtime.GOARCH},
		Registry: Registry{prefix: "distort.local"}, Bases: baselayer.Cache{Dir: t.TempDir()}, Log: progress,
	}}
	write(t, filepath.Join(f.Source, "go.mod"), "module example.org/source\n\ngo 1.26.0\n")
	for _, recipe := range f.Recipes {
		f.writeProgram(t, recipe, "first")
	}
	f.writeBases(t, "first")
	return f
}

func (f *fixture) writeProgram(t *testing.T, recipe Recipe, text string) {
	t.Helper()
	write(t, filepath.Join(f.Source, "modules", recipe.Module, "cmd", recipe.Name(), "main.go"),
		"package main\n\nfunc main() { println(`"+text+"`) }\n")
}

// writeBases caches bases whose only file, named base, holds the text and the architecture.
func (f *fixture) writeBases(t *testing.T, text string) {
	t.Helper()
	for _, arch := range architectures {
		var layer bytes.Buffer
		files := tar.NewWriter(&layer)
		check(t, errors.Join(writeFile(files, "base", 0o644, []byte(text+" "+arch)), files.Close()))
		for _, recipe := range f.Recipes {
			write(t, f.Bases.Path(recipe.base(), arch), layer.String())
		}
	}
}

// serve makes a server on the loopback address the fixture's registry.
func (f *fixture) serve(t *testing.T, handler http.Handler) *httptest.Server {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	var err error
	f.Registry, err = ParseRegistry(server.URL + "/team/")
	check(t, err)
	return server
}

func newRegistry() http.Handler { return registry.New(registry.Logger(log.New(io.Discard, "", 0))) }

// build returns the references that the chart makes of the values, by module.
func (f *fixture) build(t *testing.T) map[string]string {
	t.Helper()
	text, err := f.Build(t.Context())
	if err != nil {
		t.Fatalf("%v\n%s", err, f.progress)
	}
	var values struct {
		Images map[string]struct{ Repository, Digest string }
	}
	check(t, yaml.UnmarshalStrict(text, &values))
	references := map[string]string{}
	for module, image := range values.Images {
		references[module] = image.Repository + "@" + image.Digest
	}
	return references
}

// wantRefusal fails unless Build fails with the text before it compiles anything.
func (f *fixture) wantRefusal(t *testing.T, text string) {
	t.Helper()
	if _, err := f.Build(t.Context()); err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("Build fails with %v, want %q", err, text)
	}
	if strings.Contains(f.progress.String(), "compiling") {
		t.Errorf("Build compiled before it failed:\n%s", f.progress)
	}
}

// filesOf returns the files of an image by their paths without a leading slash.
func filesOf(t *testing.T, image v1.Image) map[string][]byte {
	t.Helper()
	stream := mutate.Extract(image)
	defer stream.Close()
	contents := map[string][]byte{}
	for files := tar.NewReader(stream); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return contents
		}
		check(t, err)
		contents[strings.TrimPrefix(header.Name, "/")], err = io.ReadAll(files)
		check(t, err)
	}
}

func write(t *testing.T, path, content string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, []byte(content), 0o755))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
