package udev

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
)

// What the rules do is tested in the lab, with lvm2 and mdadm.
func TestInstallReplacesOtherRulesAndLeavesOneFile(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, FileName), []byte("# of an older agent\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := Install(dir); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(filepath.Join(dir, FileName))
	if files, _ := os.ReadDir(dir); err != nil || !bytes.Equal(got, rules) || len(files) != 1 {
		t.Errorf("%d files, and the rules read %q: %v", len(files), got, err)
	}
	if err := Install(filepath.Join(dir, "missing")); err == nil {
		t.Error("no error for a directory that does not exist")
	}
}

func TestTheRulesNameTheTypeOfOurPartitions(t *testing.T) {
	if !bytes.Contains(rules, []byte(`ENV{ID_PART_ENTRY_TYPE}=="`+gpt.TypeGUID+`"`)) {
		t.Errorf("the rules do not match %s", gpt.TypeGUID)
	}
}
