package storage_test

import (
	"os"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The files are the first 4 KiB that mkfs.ext4 1.47 and mkfs.xfs 6.1 wrote, with
// identity.FilesystemUUID("recorded") and with a UUID of their own.
func TestOnlyFilesystemsThatDISTORTFormattedAreRecognised(t *testing.T) {
	for name, want := range map[string]string{
		"ext4-distort": "ext4", "xfs-distort": "xfs", "ext4-tenant": v1alpha1.NoFilesystem, "xfs-tenant": v1alpha1.NoFilesystem,
	} {
		start, err := os.ReadFile("testdata/" + name + ".bin")
		if err != nil {
			t.Fatal(err)
		}
		if got := storage.FilesystemIn(start); got != want {
			t.Errorf("%s is taken for %q, want %q", name, got, want)
		}
		if got := storage.FilesystemIn(start[:512]); got != v1alpha1.NoFilesystem {
			t.Errorf("one sector of %s is taken for %q", name, got)
		}
	}
}
