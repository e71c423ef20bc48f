package figures

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newCheckout returns a git repository whose only commit has code and documents, and that commit.
func newCheckout(t *testing.T) (root, commit string) {
	t.Helper()
	root = t.TempDir()
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	run := func(args ...string) string {
		out, err := git(t.Context(), root, args...)
		must(t, err)
		return out
	}
	must(t, os.Mkdir(filepath.Join(root, "docs"), 0o700))
	for _, file := range []string{"main.go", "README.md", "docs/page.md", "docs/plot.svg"} {
		must(t, os.WriteFile(filepath.Join(root, file), []byte("# Page\n"), 0o600))
	}
	run("init")
	run("add", ".")
	run("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--message=first")
	return root, run("rev-parse", "HEAD")[:8]
}

func TestOnlyChangesToCodeMarkAnOrigin(t *testing.T) {
	for file, want := range map[string]bool{"main.go": true, "new.go": true, "README.md": false, "docs/page.md": false, "docs/plot.svg": false} {
		root, commit := newCheckout(t)
		must(t, os.WriteFile(filepath.Join(root, file), []byte("changed\n"), 0o600))
		origin, err := CurrentOrigin(t.Context(), filepath.Join(root, "docs"))
		must(t, err)
		if origin.Commit != commit || origin.Modified != want {
			t.Errorf("after a change of %s: %+v, want commit %s and Modified %t", file, origin, commit, want)
		}
	}
}

func TestOriginNamesProcessorAndCommit(t *testing.T) {
	model := processorModel("processor\t: 0\nmodel\t\t: 17\nmodel name\t: AMD EPYC\n")
	origin := Origin{Processor: model, CPUs: 2, Commit: "0123abcd", Modified: true}
	const want = "Measured on AMD EPYC with 2 CPUs, at commit 0123abcd with uncommitted changes."
	if origin.String() != want {
		t.Errorf("got %q, want %q", origin, want)
	}
}

func TestAWrittenSectionEndsWithOneOrigin(t *testing.T) {
	root, commit := newCheckout(t)
	path := filepath.Join(root, "docs", "page.md")
	must(t, WriteSection(path, "A\n\nold\n"))
	must(t, WriteSection(path, "A\n\nnew\n"))
	page, err := os.ReadFile(path)
	must(t, err)
	origin, found := strings.CutPrefix(string(page), "# Page\n\n## A\n\nnew\n\nMeasured on ")
	if !found || strings.Count(origin, "\n") != 1 {
		t.Fatalf("the section does not end with one line of origin:\n%s", page)
	}
	if !strings.HasSuffix(origin, "at commit "+commit+".\n") {
		t.Errorf("%q does not end with commit %s", origin, commit)
	}
}
