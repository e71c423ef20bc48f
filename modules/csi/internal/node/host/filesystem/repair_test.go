package filesystem_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/command"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

func TestARepairThatLacksMemoryIsEndedAndLeftToTheNext(t *testing.T) {
	if _, err := exec.LookPath("debugfs"); err != nil {
		t.Skip(err)
	}
	device := filepath.Join(t.TempDir(), "device")
	must(t, os.WriteFile(device, nil, 0o600))
	must(t, os.Truncate(device, 4<<40))
	within := func(limit int64) *filesystem.Host {
		return filesystem.New(filesystem.Options{Checker: &command.Budget{Limit: limit}})
	}
	debugfs := func(request string) string {
		out, err := exec.Command("debugfs", "-w", "-R", request, device).Output()
		must(t, err)
		return string(out)
	}
	must(t, within(0).Format(t.Context(), filesystem.Format{Device: device, Type: filesystem.Ext4, UUID: "0d5c1b0e-3f0a-4c57-9a53-7c1de2a6b001", Zeroed: true}))
	debugfs("set_super_value state 3")
	hasErrors := func() bool { return strings.Contains(debugfs("show_super_stats -h"), "with errors") }

	if err := within(16<<20).Repair(t.Context(), device, filesystem.Ext4); !errors.Is(err, command.ErrMemory) || !hasErrors() {
		t.Errorf("within 16 MiB: %v; it has errors: %t", err, hasErrors())
	}
	if err := within(1<<30).Repair(t.Context(), device, filesystem.Ext4); err != nil || hasErrors() {
		t.Errorf("within 1 GiB: %v; it has errors: %t", err, hasErrors())
	}
}
