package app

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/nodekey"
)

func TestNoKeyIsMadeWhereARebootWouldLoseIt(t *testing.T) {
	dir, err := os.MkdirTemp("/dev/shm", "")
	if err != nil {
		t.Skipf("no tmpfs: %v", err)
	}
	defer os.RemoveAll(dir)
	if got, err := openKey(dir); err != nil || got.Key != nil || !strings.Contains(got.Missing, "tmpfs") {
		t.Errorf("on tmpfs: %+v, %v", got, err)
	}
	provided, err := nodekey.Open(filepath.Join(dir, "node.key"))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := openKey(dir); err != nil || got.Key == nil || got.Key.Public() != provided.Public() {
		t.Errorf("a key that was provided: %+v, %v", got, err)
	}
}
