package kind

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/modules/api/identity"
)

func TestAModuleIsMissingWhenNeitherLoadedNorLoadable(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if err := os.WriteFile(filepath.Join(dir, "modprobe"), []byte("#!/bin/sh\n[ \"$2\" = nvmet ]\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	root := fstest.MapFS{"sys/module/nvme_tcp": {Mode: fs.ModeDir}}
	if got := loadModules(t.Context(), command.Runner{}, root); !slices.Equal(got, []string{"nvmet-tcp"}) {
		t.Errorf("missing are %q, want only nvmet-tcp", got)
	}
}

func TestOnlyExportsOfDistortStopTheCommand(t *testing.T) {
	const subsystems = "sys/kernel/config/nvmet/subsystems/"
	root := fstest.MapFS{}
	if err := checkNoExports(root); err != nil {
		t.Errorf("without nvmet: %v", err)
	}
	root[subsystems+"nqn.2014-08.org.example:disk"] = &fstest.MapFile{Mode: fs.ModeDir}
	if err := checkNoExports(root); err != nil {
		t.Errorf("with a foreign export: %v", err)
	}
	own := identity.VolumeNQN("1")
	root[subsystems+own] = &fstest.MapFile{Mode: fs.ModeDir}
	if err := checkNoExports(root); err == nil || !strings.Contains(err.Error(), own) {
		t.Errorf("got %v, want an error that names %s", err, own)
	}
}

func TestASecondCommandLeavesTheFirstAlone(t *testing.T) {
	dir := t.TempDir()
	first, err := lockLog(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	if _, err := first.WriteString("kept"); err != nil {
		t.Fatal(err)
	}
	if _, err := lockLog(dir); err == nil || !strings.Contains(err.Error(), "another command") {
		t.Errorf("got %v, want a refusal", err)
	}
	if got, err := os.ReadFile(first.Name()); err != nil || string(got) != "kept" {
		t.Errorf("the first command's log is %q, %v", got, err)
	}
}
