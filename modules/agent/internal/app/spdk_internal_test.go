package app

import (
	"encoding/json"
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

func TestAManagedTargetGetsItsSettingsAtStart(t *testing.T) {
	got := map[string]string{}
	for _, option := range (SPDKOptions{}).target().Options {
		params, err := json.Marshal(option.Params)
		if err != nil {
			t.Fatal(err)
		}
		got[option.Method] = string(params)
		if older := (rpc.Version{Major: 24, Minor: 1}); !older.AtLeast(option.Since.Major, option.Since.Minor) {
			got[option.Method] += " since " + option.Since.String()
		}
	}
	for method, want := range map[string]string{
		"bdev_set_options": `{"bdev_auto_examine":false}`,
		"nvmf_set_config":  `{"dhchap_dhgroups":["ffdhe2048"]} since v24.05`,
	} {
		if got[method] != want {
			t.Errorf("%s has %q, want %s", method, got[method], want)
		}
	}
}
