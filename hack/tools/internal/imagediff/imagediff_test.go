package imagediff

import (
	"archive/tar"
	"bytes"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/crane"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/distort-io/distort/hack/tools/internal/git/gittest"
)

type file struct {
	tar.Header
	content []byte
}

// parts make up an image. The tool and the link are in its first layer, and the program is in its second.
type parts struct {
	config              v1.ConfigFile
	tool, link, program file
}

func newParts(program []byte) *parts {
	return &parts{
		config:  v1.ConfigFile{OS: "linux", Architecture: "amd64", Config: v1.Config{Entrypoint: []string{"/app"}, User: "1:1", Env: []string{"PATH=/bin"}}},
		tool:    file{tar.Header{Typeflag: tar.TypeReg, Name: "bin/tool", Mode: 0o755}, []byte("tool")},
		link:    file{Header: tar.Header{Typeflag: tar.TypeSymlink, Name: "bin/app", Linkname: "../app"}},
		program: file{tar.Header{Typeflag: tar.TypeReg, Name: "/app", Mode: 0o555}, program},
	}
}

func (p *parts) image(t *testing.T) v1.Image {
	t.Helper()
	image, err := mutate.ConfigFile(empty.Image, &p.config)
	check(t, err)
	image, err = mutate.AppendLayers(image, layerOf(t, p.tool, p.link), layerOf(t, p.program))
	check(t, err)
	return image
}

func layerOf(t *testing.T, files ...file) v1.Layer {
	t.Helper()
	var layer bytes.Buffer
	writer := tar.NewWriter(&layer)
	for _, f := range files {
		f.Size = int64(len(f.content))
		check(t, writer.WriteHeader(&f.Header))
		_, err := writer.Write(f.content)
		check(t, err)
	}
	check(t, writer.Close())
	return static.NewLayer(layer.Bytes(), types.OCIUncompressedLayer)
}

// newSource returns a repository with the programs app and other, which import a module of ours and a foreign one.
func newSource(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	const main = "package main\n\nimport (\n\t_ \"example.org/library\"\n\t_ \"" + ownModules + "api\"\n)\n\nfunc main() {}\n"
	for name, content := range map[string]string{
		"app/main.go": main, "other/main.go": main,
		"library/go.mod": "module example.org/library\n", "library/library.go": "package library\n",
		"api/go.mod": "module " + ownModules + "api\n", "api/api.go": "package api\n",
		"go.mod": "module example.org/source\n\ngo 1.26.0\n\n" +
			"require example.org/library v1.0.0\nreplace example.org/library => ./library\n" +
			"require " + ownModules + "api v0.1.0\nreplace " + ownModules + "api => ./api\n",
	} {
		gittest.Write(t, dir, name, content)
	}
	gittest.Init(t, dir)
	return dir
}

func goCommand(t *testing.T, source string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = source
	cmd.Env = append(cmd.Environ(), "GOWORK=off", "CGO_ENABLED=0", "GOFLAGS=-trimpath -buildvcs=false")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go %v: %v\n%s", args, err, out)
	}
}

func compile(t *testing.T, source string, args ...string) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "program")
	goCommand(t, source, append([]string{"build", "-o", path}, args...)...)
	program, err := os.ReadFile(path)
	check(t, err)
	return program
}

func TestEveryDifferenceIsNamed(t *testing.T) {
	source := newSource(t)
	program := compile(t, source, "./app")
	other := compile(t, source, "./other")
	tagged := compile(t, source, "-tags=extra", "./app")
	goCommand(t, source, "mod", "edit", "-require=example.org/library@v1.1.0")
	upgraded := compile(t, source, "./app")
	for name, c := range map[string]struct {
		change func(*parts)
		says   string
	}{
		"path":                 {func(p *parts) { p.tool.Name = "sbin/tool" }, "- layer 1 bin/tool:"},
		"type":                 {func(p *parts) { p.link.Typeflag = tar.TypeLink }, "+ layer 1 bin/app: type 1"},
		"mode":                 {func(p *parts) { p.tool.Mode = 0o4755 }, "mode 4755"},
		"owner":                {func(p *parts) { p.tool.Uid = 7 }, "owner 7:0"},
		"group":                {func(p *parts) { p.tool.Gid = 7 }, "owner 0:7"},
		"link target":          {func(p *parts) { p.link.Linkname = "tool" }, `link "tool"`},
		"content":              {func(p *parts) { p.tool.content = []byte("TOOL") }, "+ layer 1 bin/tool content"},
		"no content":           {func(p *parts) { p.tool.content = nil }, "- layer 1 bin/tool content"},
		"capability":           {func(p *parts) { p.tool.PAXRecords = map[string]string{"SCHILY.xattr.security.capability": "x"} }, "security.capability"},
		"entrypoint":           {func(p *parts) { p.config.Config.Entrypoint = []string{"/app", "-v"} }, `"-v"`},
		"environment":          {func(p *parts) { p.config.Config.Env = []string{"PATH=/sbin"} }, "PATH=/sbin"},
		"user":                 {func(p *parts) { p.config.Config.User = "0:0" }, `"User":"0:0"`},
		"label":                {func(p *parts) { p.config.Config.Labels = map[string]string{"a": "b"} }, `"a":"b"`},
		"platform":             {func(p *parts) { p.config.Architecture = "arm64" }, "+ platform: linux/arm64"},
		"mode of the program":  {func(p *parts) { p.program.Mode = 0o500 }, "mode 0500"},
		"another program":      {func(p *parts) { p.program.content = other }, "package: example.org/source/other"},
		"build tag":            {func(p *parts) { p.program.content = tagged }, `setting -tags: "extra"`},
		"version of a library": {func(p *parts) { p.program.content = upgraded }, "module example.org/library: v1.1.0"},
	} {
		t.Run(name, func(t *testing.T) {
			changed := newParts(program)
			c.change(changed)
			differences, err := Images(newParts(program).image(t), changed.image(t))
			check(t, err)
			if said := strings.Join(differences, "\n"); !strings.Contains(said, c.says) {
				t.Errorf("the differences are\n%s\nwant %q", said, c.says)
			}
		})
	}
}

func TestVersionStampsAndTimesAreNoDifference(t *testing.T) {
	source := newSource(t)
	lab := newParts(compile(t, source, "./app"))
	goCommand(t, source, "mod", "edit", "-require="+ownModules+"api@v0.2.0")
	released := newParts(compile(t, source, "-buildvcs=true", "./app"))
	released.tool.ModTime = time.Unix(1e9, 0)
	released.config.Author = "ko"
	released.config.Config.Labels = map[string]string{}
	if bytes.Equal(lab.program.content, released.program.content) {
		t.Fatal("the stamp did not change the program")
	}
	if differences, err := Images(lab.image(t), released.image(t)); len(differences) > 0 || err != nil {
		t.Errorf("Images = %q, %v, want no difference", differences, err)
	}
}

func TestEntrypointMustBeAGoProgram(t *testing.T) {
	image := newParts([]byte("#!/bin/sh\n")).image(t)
	if _, err := Images(image, image); err == nil || !strings.Contains(err.Error(), "entrypoint /app") {
		t.Errorf("Images fails with %v, want an error about the entrypoint", err)
	}
}

func TestRemoteRefusesAnImageOfAnotherPlatform(t *testing.T) {
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	gittest.Write(t, os.Getenv("DOCKER_CONFIG"), "config.json", "{}")
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	reference := server.Listener.Addr().String() + "/app:v1"
	check(t, crane.Push(newParts(compile(t, newSource(t), "./app")).image(t), reference))
	if differences, err := Remote(t.Context(), reference, reference, "amd64"); len(differences) > 0 || err != nil {
		t.Errorf("Remote = %q, %v, want no difference", differences, err)
	}
	if _, err := Remote(t.Context(), reference, reference, "arm64"); err == nil || !strings.Contains(err.Error(), "linux/amd64 only") {
		t.Errorf("Remote fails with %v, want a refusal of the platform", err)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
