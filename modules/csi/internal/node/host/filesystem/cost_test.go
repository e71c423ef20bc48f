package filesystem_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// What was written is what a sparse file takes up afterwards.
func TestMkfsWritesLittleToAZeroedTebibyte(t *testing.T) {
	if _, err := exec.LookPath("mkfs.ext4"); err != nil {
		t.Skip(err)
	}
	t.Setenv("UNIX_IO_NOZEROOUT", "1") // or zeros would be holes
	device := filepath.Join(t.TempDir(), "device")
	must(t, os.WriteFile(device, nil, 0o600))
	must(t, os.Truncate(device, 1<<40))
	must(t, filesystem.New(filesystem.Options{}).Format(t.Context(), filesystem.Format{
		Device: device, Type: filesystem.Ext4, UUID: "0d5c1b0e-3f0a-4c57-9a53-7c1de2a6b001", Zeroed: true,
	}))
	var stat unix.Stat_t
	must(t, unix.Stat(device, &stat))
	written := stat.Blocks * 512
	t.Logf("mkfs.ext4 wrote %d MiB", written>>20)
	if written > 32<<20 {
		t.Error("want 32 MiB at most")
	}
}
