package udev

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/api/identity"
)

// What the rules do is tested in the lab, with lvm2 and mdadm.
func TestInstallReplacesOtherRules(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "61-distort.rules"), []byte("# of an older agent\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := Install(dir); err != nil {
		t.Fatal(err)
	}
	matches := map[string]string{
		"09-distort.rules": `ATTR{dm/name}=="` + identity.VolumeGroupPrefix + `*"`,
		"61-distort.rules": `ENV{ID_PART_ENTRY_TYPE}=="` + gpt.TypeGUID + `"`,
	}
	for name, match := range matches {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !bytes.Contains(got, []byte(match)) {
			t.Errorf("%s lacks %s: %q, %v", name, match, got, err)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != len(matches) {
		t.Errorf("installed are %v: %v", files, err)
	}
	if err := Install(filepath.Join(dir, "missing")); err == nil {
		t.Error("no error for a directory that does not exist")
	}
}
