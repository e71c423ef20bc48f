package systemd_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/systemd"
)

func TestAHostWithoutSystemdIsNotStopping(t *testing.T) {
	if stopping, err := systemd.Dir(t.TempDir()).Stopping(t.Context()); stopping || err != nil {
		t.Errorf("got %t, %v; want false and no error", stopping, err)
	}
}

func TestASocketThatDoesNotAnswerIsAnError(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "private"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if stopping, err := systemd.Dir(dir).Stopping(t.Context()); stopping || err == nil {
		t.Errorf("got %t, %v; want false and an error", stopping, err)
	}
}
