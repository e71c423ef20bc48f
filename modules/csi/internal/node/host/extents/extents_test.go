package extents

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestOnlyWrittenPartsOfFilesAreVisited(t *testing.T) {
	const block, pieces = 64 << 10, 2*extentsAtOnce + 1
	dir := t.TempDir()
	err := errors.Join(os.Mkdir(filepath.Join(dir, "a"), 0o700), os.Symlink("a", filepath.Join(dir, "link")), unix.Mkfifo(filepath.Join(dir, "pipe"), 0o600))
	f, created := os.Create(filepath.Join(dir, "a", "sparse"))
	if err = errors.Join(err, created); err != nil {
		t.Fatal(err)
	}
	for i := range int64(pieces) {
		_, failed := f.WriteAt(make([]byte, block), 2*i*block)
		err = errors.Join(err, failed)
	}
	root, opened := os.Open(dir)
	err = errors.Join(err, opened, f.Sync(), unix.Fallocate(int(f.Fd()), 0, 1<<30, 1<<20), f.Close())
	got := map[string]int64{}
	if err == nil {
		err = errors.Join(Walk(t.Context(), root, func(e Extent) { got[e.File] += e.Length }), root.Close())
	}
	if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.ENOTTY) || errors.Is(err, unix.ENOSYS) {
		t.Skipf("the filesystem of %s has no extents: %v", dir, err)
	}
	maps.DeleteFunc(got, func(name string, _ int64) bool { return name == "/" || name == "a/" }) // only ext4 has those
	if err != nil || !maps.Equal(got, map[string]int64{"a/sparse": pieces * block}) {
		t.Errorf("found %v, %v", got, err)
	}
}
