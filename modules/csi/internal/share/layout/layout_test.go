package layout

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// userFiles have their own paths as content. Two of them have names like those of the layout.
var userFiles = []string{".distort-00000000/files/x", "a", "dir/b", "files"}

// newVolume returns the root of a used filesystem. It is in memory if that can be had, since the layout flushes all of its filesystem.
func newVolume(t *testing.T) string {
	t.Helper()
	root, err := os.MkdirTemp("/dev/shm", "distort-layout-")
	if err != nil {
		root = t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(root) })
	if err := unix.Setxattr(root, Marker, nil, 0); err != nil {
		t.Skipf("the marker needs CAP_SYS_ADMIN and a filesystem with trusted attributes: %v", err)
	}
	must(t, unix.Removexattr(root, Marker))
	must(t, os.Mkdir(filepath.Join(root, "lost+found"), 0o700))
	write(t, root, userFiles...)
	return root
}

func write(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o644))
	}
}

// wantFiles compares the regular files below a directory, and their contents.
func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	var got []string
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		if string(content) != name {
			t.Errorf("%s holds %q", name, content)
		}
		got = append(got, name)
		return err
	}))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files in %s (-want +got):\n%s", dir, diff)
	}
}

// wantMoved checks that the move has ended, and that the root has only the layout and these names.
func wantMoved(t *testing.T, root string, others ...string) {
	t.Helper()
	home, moving, err := readMarker(root)
	must(t, err)
	entries, err := os.ReadDir(root)
	must(t, err)
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	if moving || !slices.Equal(names, append([]string{home}, others...)) {
		t.Errorf("the root has %q, and the marker names %q, moving: %t", names, home, moving)
	}
}

func TestAVolumeThatWasNeverSharedStaysAsItIs(t *testing.T) {
	root := t.TempDir()
	write(t, root, userFiles...)
	if dir, err := Files(root); dir != "." || err != nil {
		t.Errorf("Files = %q, %v, want the root", dir, err)
	}
	wantFiles(t, root, userFiles...)
}

func TestPrepareGivesClientsTheFilesAndTheAttributesOfTheRoot(t *testing.T) {
	root := newVolume(t)
	must(t, errors.Join(unix.Chown(root, 12, 34), unix.Chmod(root, 0o2775), unix.Setxattr(root, "trusted.other", []byte("kept"), 0)))
	dirs, err := Prepare(root, "server")
	must(t, err)
	wantFiles(t, dirs.Files, userFiles...)
	wantMoved(t, root, "lost+found")

	var stat unix.Stat_t
	must(t, unix.Stat(dirs.Files, &stat))
	value := make([]byte, 4)
	_, err = unix.Getxattr(dirs.Files, "trusted.other", value)
	if stat.Uid != 12 || stat.Gid != 34 || stat.Mode != unix.S_IFDIR|0o2775 || string(value) != "kept" {
		t.Errorf("owner %d:%d, mode %o, attribute %q, %v", stat.Uid, stat.Gid, stat.Mode, value, err)
	}
	if dir, err := Files(root); filepath.Join(root, dir) != dirs.Files || err != nil {
		t.Errorf("pods get %q, %v, and clients get %s", dir, err, dirs.Files)
	}
}

func TestRecoveredFilesMoveToo(t *testing.T) {
	root := newVolume(t)
	write(t, root, "lost+found/#12")
	dirs, err := Prepare(root, "server")
	must(t, err)
	wantFiles(t, dirs.Files, append(slices.Clone(userFiles), "lost+found/#12")...)
	wantMoved(t, root)
}

func TestOnlyTheSameServerKeepsItsState(t *testing.T) {
	root := newVolume(t)
	first, err := Prepare(root, "server")
	must(t, err)
	write(t, first.State, "server.key")
	if again, err := Prepare(root, "server"); again != first || err != nil {
		t.Fatalf("first %v, then %v, %v", first, again, err)
	}
	wantFiles(t, first.State, "server.key")

	copied, err := Prepare(root, "server-of-a-copy")
	must(t, err)
	wantFiles(t, copied.State)
	wantFiles(t, copied.Files, userFiles...)
	if _, err := os.Stat(first.State); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the state of the original's server: %v, want it removed", err)
	}
}

// A server or a pod finds the volume after any number of renames, and also after the last one.
func TestAnInterruptedMoveIsFinished(t *testing.T) {
	for name, resume := range map[string]func(root string) (string, error){
		"by a server": func(root string) (string, error) {
			dirs, err := Prepare(root, "server")
			return dirs.Files, err
		},
		"for a pod": func(root string) (string, error) {
			dir, err := Files(root)
			return filepath.Join(root, dir), err
		},
	} {
		for renames := range len(userFiles) + 1 {
			t.Run(name, func(t *testing.T) {
				root := newVolume(t)
				must(t, begin(root))
				home, _, err := readMarker(root)
				must(t, err)
				for _, file := range userFiles[:renames] {
					top, _, _ := strings.Cut(file, "/")
					must(t, os.Rename(filepath.Join(root, top), filepath.Join(root, home, filesDir, top)))
				}
				files, err := resume(root)
				must(t, err)
				wantFiles(t, files, userFiles...)
				wantMoved(t, root, "lost+found")
			})
		}
	}
}

func TestAMoveThatHasFailedGivesNobodyAPartOfTheFiles(t *testing.T) {
	root := newVolume(t)
	must(t, begin(root))
	home, _, err := readMarker(root)
	must(t, err)
	obstacle := filepath.Join(root, home, filesDir, "dir")
	write(t, obstacle, "other")
	for range 2 {
		if dir, err := Files(root); err == nil {
			t.Fatalf("pods get %s", dir)
		}
	}
	must(t, os.RemoveAll(obstacle))
	dirs, err := Prepare(root, "server")
	must(t, err)
	wantFiles(t, dirs.Files, userFiles...)
}

func TestADamagedLayoutIsRefused(t *testing.T) {
	link := func(dir string) error { return errors.Join(os.Rename(dir, dir+".old"), os.Symlink(dir+".old", dir)) }
	for name, c := range map[string]struct {
		damage func(root string, d Dirs) error
		says   string
	}{
		"the marker is a path": {func(root string, _ Dirs) error { return unix.Setxattr(root, Marker, []byte("../other"), 0) }, "unknown value"},
		"the home is a link":   {func(_ string, d Dirs) error { return link(filepath.Dir(d.Files)) }, "is not a directory"},
		"the files are a link": {func(_ string, d Dirs) error { return link(d.Files) }, "is not a directory"},
		"the files are gone":   {func(_ string, d Dirs) error { return os.RemoveAll(d.Files) }, "no such file"},
		"the state is a link":  {func(_ string, d Dirs) error { return errors.Join(os.Remove(d.State), os.Symlink(d.Files, d.State)) }, "is not a directory"},
	} {
		t.Run(name, func(t *testing.T) {
			root := newVolume(t)
			dirs, err := Prepare(root, "server")
			must(t, err)
			must(t, c.damage(root, dirs))
			if _, err := Prepare(root, "server"); err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %v, want an error that says %q", err, c.says)
			}
		})
	}
}

func TestABeginWithoutItsMarkerLeavesNothingAmongTheFiles(t *testing.T) {
	root := newVolume(t)
	must(t, os.MkdirAll(filepath.Join(root, ".distort-0123abcd", filesDir), 0o700))
	dirs, err := Prepare(root, "server")
	must(t, err)
	if _, err := os.Stat(filepath.Join(dirs.Files, ".distort-0123abcd")); !os.IsNotExist(err) {
		t.Errorf("clients get the directory: %v", err)
	}
}
