package preflight

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestEachLackIsNamedWithWhatToDo(t *testing.T) {
	needs := Needs{Disk: 12 * GiB, Memory: 6 * GiB}
	for name, c := range map[string]struct {
		host Host
		says []string
	}{
		"just enough": {Host{FreeDisk: 12 * GiB, FreeMemory: 6 * GiB}, nil},
		"not root":    {Host{User: 1000, FreeDisk: 12 * GiB, FreeMemory: 6 * GiB}, []string{"user 1000", "sudo"}},
		"disk":        {Host{Dir: "/cache", FreeDisk: GiB / 2, FreeMemory: 6 * GiB}, []string{"/cache has 0.5 GiB free and 12.0 GiB", "DISTORT_CACHE"}},
		"memory":      {Host{FreeDisk: 12 * GiB, FreeMemory: 2 * GiB}, []string{"2.0 GiB of memory are available and 6.0 GiB"}},
		"all at once": {Host{User: 1}, []string{"root", "free", "memory"}},
	} {
		t.Run(name, func(t *testing.T) {
			err := c.host.Has(needs)
			if (err == nil) != (c.says == nil) {
				t.Fatalf("got %v, want an error with %q", err, c.says)
			}
			for _, part := range c.says {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("%q does not say %q", err, part)
				}
			}
		})
	}
}

func TestMemoryIsTheLeastOfMachineAndContainer(t *testing.T) {
	for limit, want := range map[string]int64{"": 8 * GiB, "max\n": 8 * GiB, "2147483648\n": 2 * GiB, "68719476736\n": 8 * GiB} {
		root := fstest.MapFS{"proc/meminfo": {Data: []byte("MemTotal:       24000000 kB\nMemAvailable:    8388608 kB\n")}}
		if limit != "" {
			root["sys/fs/cgroup/memory.max"] = &fstest.MapFile{Data: []byte(limit)}
		}
		if got, err := freeMemory(root); err != nil || got != want {
			t.Errorf("limit %q: got %d, %v; want %d", limit, got, err, want)
		}
	}
}

func TestDiskOfADirectoryThatIsNotThereYet(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "not", "yet")
	if err := Check(dir, Needs{Disk: 1 << 62}); err == nil || !strings.Contains(err.Error(), dir+" has ") {
		t.Errorf("got %v, want the free space of %s", err, dir)
	}
}
