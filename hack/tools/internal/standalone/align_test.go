package standalone

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestProgramsAreRaisedToTheWorkspace(t *testing.T) {
	tree := siblings(t)
	tree.WorkspaceDirs = []string{"lib", "user", "tests"}
	for dir, requires := range map[string]string{
		"lib":   "example.org/a v1.1.0",
		"user":  pinned + "\nexample.org/a v1.9.0\nexample.org/b v1.5.0",
		"tests": lib + " v0.1.0\nexample.org/a v1.10.0\nexample.org/b v1.4.0\nexample.org/c v1.0.0",
	} {
		write(t, filepath.Join(tree.Root, dir, "go.mod"), "module "+dir+"\n\nrequire (\n"+requires+"\n)\n")
	}
	for dir, want := range map[string][]string{"user": {"-require=example.org/a@v1.10.0"}, "lib": nil, "tests": nil} {
		if got, err := alignments(tree, dir); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v, want %q", dir, got, err, want)
		}
	}
}
