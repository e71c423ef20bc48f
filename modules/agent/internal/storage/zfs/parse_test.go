package zfs

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
)

// The fixtures are recordings of `zpool list -vHpP` of OpenZFS 2.3.2, on pools of files.
func TestParseVdevs(t *testing.T) {
	const dir = "/var/tmp/r/"
	disk := func(name string) vdev { return vdev{dir + name, []string{dir + name}} }
	group := func(name string, disks ...string) vdev {
		for i := range disks {
			disks[i] = dir + disks[i]
		}
		return vdev{name, disks}
	}
	// Dedup and special vdevs hold data; logs, caches and idle spares do not.
	for name, want := range map[string][]vdev{
		"stripe":                   {disk("a"), disk("b")},
		"disk-and-classes":         {disk("a"), disk("c"), disk("b")},
		"mirror-and-classes":       {group("mirror-0", "a", "b"), group("mirror-2", "f", "g"), group("mirror-1", "c", "d")},
		"mirror-with-spare-in-use": {group("mirror-0", "a", "b", "j"), group("mirror-2", "f", "g"), group("mirror-1", "c", "d")},
		"raidz-and-classes":        {group("raidz1-0", "a", "b", "c"), disk("g"), group("mirror-1", "d", "f")},
		"draid-and-classes":        {group("draid1:2d:4c:1s-0", "a", "b", "c", "d"), disk("i"), group("mirror-1", "f", "g")},
	} {
		text, err := os.ReadFile(filepath.Join("testdata", "zpool-list", name+".txt"))
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
		got, err := parseVdevs(lines)
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(vdev{})); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
		for _, broken := range [][]string{nil, lines[:1], {lines[0], "\tnothing"}, {lines[0], lines[1], "unknown   -   -"}} {
			if got, err := parseVdevs(broken); err == nil {
				t.Errorf("parseVdevs(%q) = %+v", broken, got)
			}
		}
	}
}

// The texts are recorded.
func TestClassify(t *testing.T) {
	for text, want := range map[string]error{
		"cannot open 'sus/v': pool I/O is currently suspended":                                                             ErrSuspended,
		"cannot create 'sus/v2': pool I/O is currently suspended":                                                          ErrSuspended,
		"cannot export 'tank': pool export in progress":                                                                    ErrExporting,
		"cannot create 'solo/x': pool is read-only":                                                                        ErrReadOnly,
		"cannot open 'nopool': no such pool":                                                                               ErrNoPool,
		"cannot import '1234567890123456789': no such pool available":                                                      ErrNoPool,
		"cannot create 'tank/v1': dataset already exists":                                                                  ErrExists,
		"cannot create 'tank/nope/v1': parent does not exist":                                                              ErrNoParent,
		"cannot open 'tank/none': dataset does not exist":                                                                  ErrNotFound,
		"could not find any snapshots to destroy; check snapshot names.":                                                   ErrNotFound,
		"cannot create 'tank/big': out of space":                                                                           ErrNoSpace,
		"cannot set property for 'tank/v1': size is greater than available space":                                          ErrNoSpace,
		"cannot destroy 'tank/v1': dataset is busy":                                                                        ErrBusy,
		"cannot unmount '/mnt/q1': pool or dataset is busy":                                                                ErrBusy,
		"Key unload error: 'tank/e1' is busy.":                                                                             ErrBusy,
		"cannot destroy 'tank/v1': volume has children\nuse '-r' to destroy the following datasets:\ntank/v1@e1":           ErrDependants,
		"cannot destroy 'tank/v1@s1': snapshot has dependent clones\nuse '-R' to destroy the following datasets:\ntank/c1": ErrDependants,
		"cannot destroy snapshot tank/v1@h1: it's being held. Run 'zfs holds -r tank/v1@h1' to see holders.":               ErrHeld,
		"cannot set property for 'tank/e1': permission denied":                                                             ErrKeyMissing,
		"cannot mount 'tank/e2': encryption key not loaded":                                                                ErrKeyMissing,
		"cannot clear errors for sus: I/O error":                                                                           ErrUnhealthy,
		"cannot set property for 'tank/v1': 'volsize' must be a multiple of volume block size (16K)":                       ErrRefused,
		"bad property list: invalid property 'nosuch'\nusage:\n\tget":                                                      ErrRefused,
		"cannot create 'tank/a+b': invalid character '+' in name":                                                          ErrRefused,
	} {
		err := Classify(&command.ExitError{Cmd: "zfs", Code: 1, Stderr: text})
		if !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", strings.SplitN(text, "\n", 2)[0], err, want)
		}
		if code, ok := command.ExitCode(err); !ok || code != 1 {
			t.Errorf("%q: the exit code is lost", text)
		}
	}
	unknown := &command.ExitError{Cmd: "zpool export", Code: 1}
	if got := Classify(unknown); !errors.Is(got, unknown) || got.Error() != unknown.Error() {
		t.Errorf("a refusal without a word: %v", got)
	}
}
