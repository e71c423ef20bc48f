package tuning_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/tuning"
)

// The lab's suite local shows the same on a running kernel.

var device = blockdev.Number{Major: 253, Minor: 1}

type tree struct {
	t    *testing.T
	root string
}

// newTree returns a sysfs in which device has this name.
func newTree(t *testing.T, name string, files map[string]string) tree {
	s := tree{t, t.TempDir()}
	for path, text := range files {
		s.must(os.WriteFile(s.place(path), []byte(text+"\n"), 0o600))
	}
	s.link("dev/block/"+device.String(), "block/"+name)
	return s
}

func (s tree) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s tree) place(path string) string {
	path = filepath.Join(s.root, path)
	s.must(os.MkdirAll(filepath.Dir(path), 0o700))
	return path
}

func (s tree) link(path, to string) { s.must(os.Symlink(filepath.Join(s.root, to), s.place(path))) }

func (s tree) mustRead(path, want string) {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.root, path))
	s.must(err)
	if string(text) != want && string(text) != want+"\n" {
		s.t.Errorf("%s is %q, want %s", path, text, want)
	}
}

func TestOnlyADerivedReadAheadIsLimited(t *testing.T) {
	for name, c := range map[string]struct{ optimal, before, after string }{
		"a zvol":             {"33554432", "65536", "128"},
		"a partition":        {"0", "128", "128"},
		"an administrator's": {"33554432", "4096", "4096"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTree(t, "dm-1", map[string]string{"block/dm-1/bdi/read_ahead_kb": c.before, "block/dm-1/queue/optimal_io_size": c.optimal})
			s.must(tuning.Sysfs(s.root).LimitReadAhead(device))
			s.mustRead("block/dm-1/bdi/read_ahead_kb", c.after)
		})
	}
}

func TestUnthrottleReachesThePathsAndTheDriveOfOneQueue(t *testing.T) {
	const setting = "/queue/wbt_lat_usec"
	s := newTree(t, "dm-1", map[string]string{
		"block/nvme1n1/dev": "259:9", "block/nvme0n1/nvme0n1p1/partition": "1",
		"block/nvme0n1" + setting: "2000", "block/nvme1c1n1" + setting: "2000", "block/nvme1c2n1" + setting: "2000",
		"block/nvme11c3n1" + setting: "2000",
	})
	s.link("block/dm-1/slaves/nvme1n1", "block/nvme1n1")
	s.link("block/dm-1/slaves/dm-0", "block/dm-0")
	s.link("block/dm-0/slaves/nvme0n1p1", "block/nvme0n1/nvme0n1p1")
	s.must(tuning.Sysfs(s.root).Unthrottle(device))
	for name, want := range map[string]string{"nvme0n1": "0", "nvme1c1n1": "0", "nvme1c2n1": "0", "nvme11c3n1": "2000"} {
		s.mustRead("block/"+name+setting, want)
	}
}

func TestOnlyTheDefaultPolicyIsReplaced(t *testing.T) {
	const policy = "block/nvme1n1/device/iopolicy"
	for before, after := range map[string]string{"numa": "queue-depth", "round-robin": "round-robin"} {
		s := newTree(t, "nvme1n1", map[string]string{policy: before})
		s.must(tuning.Sysfs(s.root).UseAllPaths(device))
		s.mustRead(policy, after)
	}
	s := newTree(t, "nvme1n1", map[string]string{"block/nvme1n1/device/model": "DISTORT"})
	s.must(tuning.Sysfs(s.root).UseAllPaths(device))
}

func TestFlushesAreSkippedOnlyByThePathsOfOneNamespace(t *testing.T) {
	const setting, on, off = "/queue/write_cache", "write back", "write through"
	s := newTree(t, "nvme1n1", map[string]string{
		"block/nvme1n1" + setting: on, "block/nvme1c1n1" + setting: on, "block/nvme1c3n1" + setting: on, "block/nvme2c2n1" + setting: on,
		"block/nvme1c1n1/uuid": "ours", "block/nvme1c3n1/uuid": "another",
	})
	s.must(tuning.Sysfs(s.root).SkipFlushes(device, "ours", true))
	for name, want := range map[string]string{"nvme1n1": on, "nvme1c1n1": off, "nvme1c3n1": on, "nvme2c2n1": on} {
		s.mustRead("block/"+name+setting, want)
	}
}
