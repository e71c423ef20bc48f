package app

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

func TestAMissingHugetlbfsIsNamed(t *testing.T) {
	for mounts, named := range map[string]bool{
		"proc /proc proc rw 0 0\n": true,
		"hugetlbfs /dev/hugepages hugetlbfs rw,relatime,pagesize=2M 0 0\n": false,
	} {
		s := &SPDK{Client: rpc.New(filepath.Join(t.TempDir(), "none")), MountTable: filepath.Join(t.TempDir(), "mounts")}
		if err := os.WriteFile(s.MountTable, []byte(mounts), 0o600); err != nil {
			t.Fatal(err)
		}
		if c := s.condition(t.Context()); strings.Contains(c.Message, "/dev/hugepages") != named {
			t.Errorf("with %q: %+v", mounts, c)
		}
	}
}
