package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/repo"
)

// releases returns the released commits, oldest first.
func releases(t *testing.T) []repo.Release {
	t.Helper()
	all, err := repo.Releases(here.root)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func readFile(t *testing.T, path ...string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// releasedValues returns the values.yaml of a release, as `make release-record` has saved it.
func releasedValues(t *testing.T, r repo.Release) []byte {
	t.Helper()
	return readFile(t, chartDir(), "files", "released", r.Version+".yaml")
}

// chartWithValues returns a copy of the chart with another values.yaml, which is what
// `helm upgrade --reuse-values` renders.
func chartWithValues(t *testing.T, values []byte) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(chartDir())); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "values.yaml"), values, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// releasedChart returns an archive with the chart of a released commit.
func releasedChart(t *testing.T, r repo.Release) string {
	t.Helper()
	git := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", here.root}, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("git %s: %v: %s", args[0], err, out)
		}
		return strings.TrimSpace(string(out))
	}
	if _, err := os.Stat(filepath.Join(here.root, ".git")); os.IsNotExist(err) {
		t.Skip("a source archive lacks the released charts")
	}
	if git("rev-parse", "--is-shallow-repository") == "true" {
		t.Skip("a shallow clone lacks the released charts")
	}
	archive := filepath.Join(t.TempDir(), "distort.tgz")
	git("archive", "--prefix=distort/", "--output="+archive, r.Commit+":charts/distort")
	return archive
}
