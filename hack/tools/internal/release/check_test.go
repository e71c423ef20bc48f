package release

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// root is this repository.
const root = "../../../.."

// TestRepositoryAgrees: what is committed is releasable.
func TestRepositoryAgrees(t *testing.T) {
	tree, err := repo.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := Check(tree); err != nil {
		t.Error(err)
	}
}

// TestCheckNames changes one thing in a copy of what Check reads.
func TestCheckNames(t *testing.T) {
	for name, c := range map[string]struct{ file, from, to, says string }{
		"version of the chart":       {"charts/distort/Chart.yaml", "version: 0.1.0\n", "version: 0.2.0\n", `Chart.yaml: version is "0.2.0"`},
		"version of the programs":    {"charts/distort/Chart.yaml", "appVersion: 0.1.0", "appVersion: 0.2.0", `appVersion is "0.2.0"`},
		"version of the defaults":    {"charts/distort/values.yaml", "defaultsVersion: v0.1.0", "defaultsVersion: v0.0.2", `defaultsVersion is "v0.0.2"`},
		"tag of an image":            {"charts/distort/values.yaml", "distort-csi, tag: v0.1.0", "distort-csi, tag: v0.2.0", `images.csi.tag is "v0.2.0"`},
		"name of an image":           {"charts/distort/values.yaml", "distort-io/distort-agent,", "distort-io/agent,", "nothing makes ghcr.io/distort-io/agent"},
		"version of a module":        {"versions.yaml", "modules/csi: v0.1.0", "modules/csi: v0.2.0", `images.csi.tag is "v0.1.0"`},
		"changelog of the chart":     {"charts/distort/CHANGELOG.md", "## [Unreleased]", "## [0.2.0] - 2026-12-01", "charts/distort/CHANGELOG.md"},
		"what is no version":         {"versions.yaml", "modules/csi: v0.1.0", "modules/csi: v0.1", `modules/csi is "v0.1", want vX.Y.Z`},
		"coming version":             {"modules/api/CHANGELOG.md", "[Unreleased]", "[Unreleased] 0.3.0", "modules/api/CHANGELOG.md"},
		"heading of a changelog":     {"modules/agent/CHANGELOG.md", "## [Unreleased]", "## Next", `"## Next" is neither`},
		"program without build":      {".goreleaser.yaml", "main: ./cmd/distort-csi", "main: ./cmd/other", "no build of modules/csi/cmd/distort-csi"},
		"build without program":      {".goreleaser.yaml", "main: ./cmd/distort-csi", "main: ./cmd/other", "modules/csi/cmd/other, which is no program"},
		"build in another's train":   {".goreleaser.yaml", `skip: '{{ ne .Env.MODULE "agent" }}'`, `skip: '{{ ne .Env.MODULE "csi" }}'`, "build distort-agent: skip is"},
		"release without SBOMs":      {".goreleaser.yaml", "sboms:\n  - artifacts: archive", "sboms: []", "a release has SBOMs"},
		"workspace in a build":       {".goreleaser.yaml", "GOWORK=off", "GOWORK=on", "without GOWORK=off"},
		"one architecture":           {".goreleaser.yaml", "goarch: [amd64, arm64]", "goarch: [amd64]", "want linux/[amd64 arm64]"},
		"other linker flags":         {".goreleaser.yaml", "ldflags: [-s -w]", "ldflags: [-s -w -X main.mode=release]", "as make images has them"},
		"unchecked program":          {".goreleaser.yaml", "cmd: 'hack/released", "cmd: 'echo", "build nvmeofctl is without the post hook"},
		"module without image":       {".goreleaser.yaml", "kos:\n  - id: distort-manager", "kos:\n  - id: other", "kos has no image distort-manager"},
		"image without recipe":       {".goreleaser.yaml", "kos:\n", "kos:\n  - id: nvmeofctl\n", "image nvmeofctl has no recipe"},
		"image of another program":   {".goreleaser.yaml", "build: distort-csi", "build: distort-agent", `image distort-csi: build is "distort-agent"`},
		"image in another's train":   {".goreleaser.yaml", `disable: '{{ ne .Env.MODULE "csi" }}'`, `disable: '{{ ne .Env.MODULE "agent" }}'`, "image distort-csi: disable is"},
		"foreign base":               {".goreleaser.yaml", "base_image: BASE_IMAGE", "base_image: debian", `base_image is "debian"`},
		"hash in an image's name":    {".goreleaser.yaml", "base_import_paths: true", "base_import_paths: false", "base_import_paths is false"},
		"image for one platform":     {".goreleaser.yaml", "[linux/amd64, linux/arm64]", "[linux/amd64]", `platforms is ["linux/amd64"]`},
		"latest as a second tag":     {".goreleaser.yaml", `tags: ["{{ .Tag }}"]`, `tags: ["{{ .Tag }}", latest]`, `tags is ["{{ .Tag }}","latest"]`},
		"latest by default":          {".goreleaser.yaml", `    tags: ["{{ .Tag }}"]` + "\n", "", "image distort-manager: tags is null"},
		"setting that the lab lacks": {".goreleaser.yaml", "sbom: none", "sbom: none\n    user: nobody", "image distort-manager sets user"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := atFirstVersion(t)
			file := filepath.Join(dir, c.file)
			raw, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			changed := strings.Replace(string(raw), c.from, c.to, 1)
			if changed == string(raw) {
				t.Fatalf("%s has no %q", c.file, c.from)
			}
			write(t, file, changed)
			tree, err := repo.Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			if err := Check(tree); err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("Check says %v, want %q", err, c.says)
			}
		})
	}
}

// copied copies what Check reads of this repository.
func copied(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	files := []string{"go.work", "e2e/go.mod", "hack/tools/go.mod", versionsFile, configFile, chartDir + "/Chart.yaml", chartDir + "/values.yaml"}
	for _, pattern := range []string{"modules/*/go.mod", "modules/*/CHANGELOG.md", "modules/*/cmd/*/main.go", chartDir + "/CHANGELOG.md"} {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: %v, %v", pattern, found, err)
		}
		for _, f := range found {
			name, err := filepath.Rel(root, f)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, name)
		}
	}
	for _, name := range files {
		raw, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, name), string(raw))
	}
	return dir
}

func write(t *testing.T, file, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}
