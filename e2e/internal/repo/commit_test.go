package repo

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheCommitIsMarkedWhenFilesHaveChanged(t *testing.T) {
	root := t.TempDir()
	git := func(args ...string) string {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", root, "-c", "user.name=test", "-c", "user.email=test@example.org"}, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("git %v: %v: %s", args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	write := func(content string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(root, "file"), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want := func(commit string) {
		t.Helper()
		if got, err := Commit(t.Context(), root); err != nil || got != commit {
			t.Errorf("got %q, %v; want %q", got, err, commit)
		}
	}
	want(UnknownCommit)

	write("first")
	git("init", "--quiet")
	git("add", "file")
	git("commit", "--quiet", "--message=first")
	git("tag", "--annotate", "--message=a release", "modules/api/v1.0.0")
	head := git("rev-parse", "--short=8", "HEAD")
	want(head)

	write("second")
	want(head + "+changes")
}
