package fsgroup_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/fsgroup"
)

const gid = 1500

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// volume has a private directory with a file and a program, and a link to ../outside.
func volume(t *testing.T) string {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("changing the group of files needs root")
	}
	base := t.TempDir()
	dir := filepath.Join(base, "volume")
	must(t, os.MkdirAll(filepath.Join(dir, "db"), 0o700))
	for _, file := range []string{"volume/db/file", "volume/db/program", "outside"} {
		must(t, os.WriteFile(filepath.Join(base, file), nil, 0o600))
	}
	must(t, os.Chmod(filepath.Join(dir, "db/program"), 0o500|fs.ModeSetuid))
	must(t, os.Symlink(filepath.Join(base, "outside"), filepath.Join(dir, "link")))
	return dir
}

func want(t *testing.T, dir, name string, group, mode uint32) {
	t.Helper()
	var st syscall.Stat_t
	must(t, syscall.Lstat(filepath.Join(dir, name), &st))
	if st.Gid != group || st.Mode&0o7777 != mode {
		t.Errorf("%s has group %d and mode %#o, want %d and %#o", name, st.Gid, st.Mode&0o7777, group, mode)
	}
}

func TestFilesGoToTheGroupAndLinksAreNotFollowed(t *testing.T) {
	dir := volume(t)
	must(t, fsgroup.Always.Apply(t.Context(), dir, gid))
	for name, mode := range map[string]uint32{".": 0o2770, "db": 0o2770, "db/file": 0o660, "db/program": 0o4760, "link": 0o777} {
		want(t, dir, name, gid, mode)
	}
	want(t, dir, "../outside", 0, 0o600)
}

func TestOnRootMismatchTrustsTheRoot(t *testing.T) {
	dir := volume(t)
	must(t, fsgroup.OnRootMismatch.Apply(t.Context(), dir, gid))
	must(t, os.Chown(filepath.Join(dir, "db/file"), 0, 7))
	must(t, fsgroup.OnRootMismatch.Apply(t.Context(), dir, gid))
	want(t, dir, "db/file", 7, 0o660)
	must(t, fsgroup.Always.Apply(t.Context(), dir, gid))
	want(t, dir, "db/file", gid, 0o660)
}

func TestAnInterruptedWalkLeavesAMismatch(t *testing.T) {
	dir := volume(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := fsgroup.OnRootMismatch.Apply(ctx, dir, gid); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want it cancelled", err)
	}
	want(t, dir, ".", 0, 0o700)
}

func TestSquashedRootChangesNothingAndIsNoError(t *testing.T) {
	dir := volume(t)
	must(t, os.Chmod(dir, 0o777))
	must(t, os.Chmod(filepath.Dir(dir), 0o755))
	must(t, os.Chmod(filepath.Dir(filepath.Dir(dir)), 0o755))
	result := make(chan error)
	go func() {
		// The thread ends with the goroutine, and its filesystem user with it.
		runtime.LockOSThread()
		if err := unix.Setfsuid(65534); err != nil {
			result <- err
			return
		}
		result <- fsgroup.Always.Apply(t.Context(), dir, gid)
	}()
	must(t, <-result)
	want(t, dir, ".", 0, 0o777)
	want(t, dir, "db", 0, 0o700)
}

func TestParsePolicy(t *testing.T) {
	for text, want := range map[string]fsgroup.Policy{"": fsgroup.Kubelet, "always": fsgroup.Always, "OnRootMismatch": fsgroup.OnRootMismatch, "never": ""} {
		if got, err := fsgroup.ParsePolicy(text); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: %q, %v; want %q", text, got, err, want)
		}
	}
}
