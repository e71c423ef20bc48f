package standalone

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

const (
	lib    = repo.ModulePrefix + "lib"
	pinned = lib + " v0.0.0-20260101000000-0123456789ab"
	sums   = pinned + " h1:zip=\n" + pinned + "/go.mod h1:mod=\n"
)

// siblings is a tree whose module user requires lib by a commit that no server has.
func siblings(t *testing.T) *repo.Tree {
	t.Helper()
	t.Setenv("GOPROXY", "off")
	root := t.TempDir()
	write(t, filepath.Join(root, "lib", "go.mod"), "module "+lib+"\n\ngo 1.26\n")
	write(t, filepath.Join(root, "lib", "lib.go"), "package lib\n\nconst Size = 1\n")
	write(t, filepath.Join(root, "user", "go.mod"), "module "+repo.ModulePrefix+"user\n\ngo 1.26\n\nrequire "+pinned+"\n")
	write(t, filepath.Join(root, "user", "go.sum"), sums)
	write(t, filepath.Join(root, "user", "user.go"), "package user\n\nimport \""+lib+"\"\n\nconst Have = lib.Size\n")
	return &repo.Tree{Root: root, Modules: []repo.Module{{Dir: "lib", Path: lib}, {Dir: "user", Path: repo.ModulePrefix + "user"}}}
}

func TestRunTakesSiblingsFromTheTree(t *testing.T) {
	tree := siblings(t)
	var out bytes.Buffer
	opts := Options{Dirs: []string{"user"}, BuildOnly: true, Out: &out}
	if err := Run(t.Context(), tree, opts); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	write(t, filepath.Join(tree.Root, "user", "go.mod"), "module "+repo.ModulePrefix+"user\n\ngo 1.26\n")
	if err := Run(t.Context(), tree, opts); err == nil || !strings.Contains(out.String(), lib) {
		t.Errorf("without its require line: %v\n%s", err, &out)
	}
}

func TestTidyKeepsThePins(t *testing.T) {
	tree := siblings(t)
	goSum := filepath.Join(tree.Root, "user", "go.sum")
	write(t, goSum, "example.org/unused v1.0.0 h1:unused=\n"+sums)
	var out bytes.Buffer
	for _, diff := range []bool{false, true} {
		if err := Tidy(t.Context(), tree, []string{"user"}, diff, &out); err != nil {
			t.Fatalf("diff %v: %v\n%s", diff, err, &out)
		}
	}
	if got, err := os.ReadFile(goSum); err != nil || string(got) != sums {
		t.Errorf("go.sum, %v:\n%swant\n%s", err, got, sums)
	}
	if got, err := os.ReadFile(filepath.Join(tree.Root, "user", "go.mod")); err != nil || !strings.HasSuffix(string(got), "require "+pinned+"\n") {
		t.Errorf("go.mod, %v:\n%s", err, got)
	}
}
