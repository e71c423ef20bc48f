package spdklayer

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// own is the name of a library that only a test's tree has.
const own = "libspdk_test.so"

// tree returns a built tree whose target is ls, changed to ask for one of its libraries as own.
func tree(t *testing.T) string {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("needs the loader of Linux")
	}
	const library = "libselinux.so.1"
	files, err := dependencies(t.Context(), "/bin/ls")
	check(t, err)
	if files[libraries+"/"+library] == "" {
		t.Skip("ls does not use " + library)
	}
	dir := filepath.Join(t.TempDir(), "my spdk")
	for path, source := range map[string]string{"build/bin/nvmf_tgt": "/bin/ls", "build/lib/" + own: files[libraries+"/"+library]} {
		content, err := os.ReadFile(source)
		check(t, err)
		write(t, filepath.Join(dir, path), bytes.ReplaceAll(content, []byte(library), []byte(own)))
	}
	return dir
}

func TestThePackedTargetRunsWithNothingButTheLayer(t *testing.T) {
	dir, root := tree(t), t.TempDir()
	layer, err := Pack(t.Context(), dir)
	check(t, err)
	check(t, os.RemoveAll(dir))
	unpack := exec.Command("tar", "-C", root, "-xf", "-")
	unpack.Stdin = bytes.NewReader(layer)
	check(t, unpack.Run())
	script, err := os.ReadFile(root + Target)
	check(t, err)
	launch := func(before string) string {
		out, err := exec.Command("sh", "-c", before+"\n"+strings.ReplaceAll(string(script), "/opt/", root+"/opt/"), "sh", root+"/opt/spdk/bin").CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	if got := launch(""); got != "nvmf_tgt\n" {
		t.Errorf("it printed %q, want what ls prints", got)
	}
	loaded := listed.FindAllStringSubmatch(launch("export LD_TRACE_LOADED_OBJECTS=1"), -1)
	for _, library := range loaded {
		if !strings.HasPrefix(library[2], root) {
			t.Errorf("%s is not of the layer", library[2])
		}
	}
	if len(loaded) < 2 {
		t.Errorf("it loads %q, want at least %s and the C library", loaded, own)
	}
}

func TestEverySpellingOfTheFolderGivesOneLayer(t *testing.T) {
	dir := tree(t)
	want, err := Pack(t.Context(), dir)
	check(t, err)
	t.Chdir(dir)
	link := filepath.Join(t.TempDir(), "nvmf_tgt")
	check(t, os.Symlink(dir+"/build/bin/nvmf_tgt", link))
	for _, spelling := range []string{".", dir + "/", "build", "build/bin", "build/bin/nvmf_tgt", link} {
		if got, err := Pack(t.Context(), spelling); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s gives another layer, or the error %v", spelling, err)
		}
	}
}

func TestRefusalsSayWhatIsWrong(t *testing.T) {
	for want, spoil := range map[string]func(dir string){
		"must be a built or installed SPDK": func(dir string) { check(t, os.RemoveAll(dir+"/build")) },
		own:                                 func(dir string) { check(t, os.RemoveAll(dir+"/build/lib")) },
		"not a script":                      func(dir string) { write(t, dir+"/build/bin/nvmf_tgt", []byte(launcher)) },
	} {
		dir := tree(t)
		spoil(dir)
		if _, err := Pack(t.Context(), dir); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), `SPDK_DIR "`+dir) {
			t.Errorf("got %v, want the folder and %q", err, want)
		}
	}
}

func write(t *testing.T, path string, content []byte) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, content, 0o755))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
