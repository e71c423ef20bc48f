package pin

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/git/gittest"
	"github.com/distort-io/distort/hack/tools/internal/install"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

const api = repo.ModulePrefix + "modules/api"

// fixture is a repository with a library and a program that requires it.
type fixture struct {
	*testing.T
	git.Repo
}

// unpinned requires the library by a tag that does not exist.
func unpinned(t *testing.T) fixture {
	t.Helper()
	t.Setenv("GOPROXY", "off")
	dir := t.TempDir()
	for name, content := range map[string]string{
		"LICENSE":                           "A license.\n",
		"go.work":                           "go 1.26.0\n\nuse (\n./modules/api\n./modules/csi\n)\n\nreplace " + api + " v0.1.0 => ./modules/api\n",
		"versions.yaml":                     "modules/api: v0.1.0\nmodules/csi: v0.1.0\n",
		"modules/api/go.mod":                "module " + api + "\n\ngo 1.26.0\n",
		"modules/api/api.go":                "package api\n\nconst Size = 1\n",
		"modules/csi/go.mod":                "module " + repo.ModulePrefix + "modules/csi\n\ngo 1.26.0\n\nrequire " + api + " v0.1.0\n",
		"modules/csi/cmd/distort-x/main.go": "package main\n\nimport \"" + api + "\"\n\nfunc main() { println(api.Size) }\n",
	} {
		gittest.Write(t, dir, name, content)
	}
	return fixture{t, gittest.Init(t, dir)}
}

func pinned(t *testing.T) fixture {
	t.Helper()
	f := unpinned(t)
	f.pin()
	return f
}

func (f fixture) tree() *repo.Tree {
	f.Helper()
	tree, err := repo.Open(f.Dir)
	if err != nil {
		f.Fatal(err)
	}
	return tree
}

// pin does what make pin and a commit do, and returns the pin.
func (f fixture) pin() string {
	f.Helper()
	var out strings.Builder
	if err := Update(f.Context(), f.tree(), f.Repo, &out); err != nil {
		f.Fatal(err)
	}
	gittest.Commit(f.T, f.Dir)
	f.want(f.check(), "")
	return strings.Fields(out.String())[1]
}

func (f fixture) check() error   { return Check(f.Context(), f.tree(), f.Repo) }
func (f fixture) install() error { return install.Run(f.Context(), f.Repo, io.Discard) }
func (f fixture) git(args ...string) string {
	return strings.TrimSpace(gittest.Run(f.T, f.Dir, args...))
}

func (f fixture) commit(name, content string) {
	gittest.Write(f.T, f.Dir, name, content)
	gittest.Commit(f.T, f.Dir)
}

func (f fixture) replace(name, old, now string) {
	f.Helper()
	raw, err := os.ReadFile(filepath.Join(f.Dir, name))
	if err != nil || !strings.Contains(string(raw), old) {
		f.Fatalf("%s has no %q: %v", name, old, err)
	}
	f.commit(name, strings.Replace(string(raw), old, now, 1))
}

// want compares an error with words of it; none is wanted when they are empty.
func (f fixture) want(err error, says string) {
	f.Helper()
	if (err == nil) != (says == "") || (err != nil && !strings.Contains(err.Error(), says)) {
		f.Errorf("error %v, want %q", err, says)
	}
}

// TestProgramsInstallAtEveryPin has the go command confirm each kind of version, and its
// checksum: before the first tag, at a tag, and after one.
func TestProgramsInstallAtEveryPin(t *testing.T) {
	f := unpinned(t)
	f.want(f.install(), "unknown revision modules/api/v0.1.0")
	for _, step := range []struct {
		change func()
		prefix string
	}{
		{func() {}, "v0.0.0-"},
		{func() { f.git("tag", "--annotate", "--message", "api", "modules/api/v0.1.0") }, "v0.1.0"},
		{func() { f.commit("modules/api/more.go", "package api\n") }, "v0.1.1-0."},
	} {
		step.change()
		if got := f.pin(); !strings.HasPrefix(got, step.prefix) {
			t.Errorf("pinned to %s, want %s…", got, step.prefix)
		}
		f.want(f.install(), "")
	}
	if work := f.tree().Work; len(work.Replace) != 1 {
		t.Errorf("go.work has %d replacements, want that of the last pin", len(work.Replace))
	}
	f.replace("modules/csi/go.sum", " h1:", " h1:x")
	f.want(f.install(), "the go command computed")
}

func TestCheckFailsAndUpdateRepairs(t *testing.T) {
	for name, c := range map[string]struct {
		change func(fixture)
		says   string
	}{
		"changed code":     {func(f fixture) { f.replace("modules/api/api.go", "1", "2") }, "is older than the last change of its sources"},
		"an embedded file": {func(f fixture) { f.commit("modules/api/page.html", "") }, "is older than the last change of its sources"},
		"a changed go.mod": {func(f fixture) { f.replace("modules/api/go.mod", "1.26.0", "1.25.0") }, "is older than the last change of its sources"},
		"a rebase": {func(f fixture) {
			f.git("reset", "--hard", f.git("commit-tree", "-m", "rebased", "HEAD^{tree}"))
		}, "is not an ancestor of HEAD"},
		"a commit that does not exist": {func(f fixture) {
			f.replace("go.work", f.git("rev-parse", "--short=12", "HEAD^"), "0123456789ab")
		}, "is not an ancestor of HEAD"},
		"a wrong time":            {func(f fixture) { f.replace("go.work", "v0.0.0-2", "v0.0.0-1") }, "does not have the time of its commit"},
		"a go.mod that disagrees": {func(f fixture) { f.replace("modules/csi/go.mod", "v0.0.0-", "v0.0.1-0.") }, "modules/csi/go.mod: requires modules/api v0.0.1-0."},
		"a wrong checksum":        {func(f fixture) { f.replace("modules/csi/go.sum", " h1:", " h1:x") }, "modules/csi/go.sum: the checksum"},
	} {
		t.Run(name, func(t *testing.T) {
			f := pinned(t)
			c.change(f)
			f.want(f.check(), c.says)
			f.want(f.check(), "run make pin")
			f.pin()
		})
	}
}

func TestPinMovesOnlyWithTheSources(t *testing.T) {
	f := unpinned(t)
	first := f.git("rev-parse", "--short=12", "HEAD")
	for _, name := range []string{"api/api_test.go", "api/x/x_test.go", "api/x/testdata/a", "api/README.md", "api/CHANGELOG.md", "csi/csi.go"} {
		f.commit("modules/"+name, "")
		if got := f.pin(); !strings.HasSuffix(got, first) {
			t.Errorf("after a change of %s the pin is %s, want commit %s", name, got, first)
		}
	}
}

func TestUncommittedSourcesCannotBePinned(t *testing.T) {
	for _, name := range []string{"api.go", "untracked.go"} {
		f := pinned(t)
		gittest.Write(t, f.Dir, "modules/api/"+name, "package api\n")
		f.want(f.check(), "commit them, then run make pin")
		f.want(Update(t.Context(), f.tree(), f.Repo, io.Discard), "modules/api has uncommitted changes")
	}
}

func TestSourcesWithoutHistory(t *testing.T) {
	full := pinned(t)
	shallow, archive := t.TempDir(), t.TempDir()
	full.git("clone", "--quiet", "--depth=1", "file://"+full.Dir, shallow)
	if err := full.Export(t.Context(), "HEAD", archive); err != nil {
		t.Fatal(err)
	}
	for dir, says := range map[string]string{shallow: "git fetch --unshallow", archive: "is not a git checkout"} {
		f := fixture{t, git.Repo{Dir: dir}}
		f.want(f.check(), "")
		f.want(Update(t.Context(), f.tree(), f.Repo, io.Discard), says)
		gittest.Write(t, dir, "modules/csi/go.mod", "module csi\n\nrequire "+api+" v0.1.0\n")
		f.want(f.check(), "modules/csi/go.mod: requires modules/api v0.1.0")
	}
}
