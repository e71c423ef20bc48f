package devmapper

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestTheTotalIsReadOnlyWhereTheKernelCounts(t *testing.T) {
	for _, test := range []struct {
		release, iostats string
		want             uint64
		wantErr          error
	}{
		{"6.12.95+deb13-amd64", "1", 720, nil},
		{"6.1.0-40-amd64", "0", 720, nil},
		{"6.5.0", "0", 0, ErrNoStatistics},
		{"7.0.0", "0", 0, ErrNoStatistics},
	} {
		h := &Host{Sys: t.TempDir()}
		dir := filepath.Join(h.Sys, "class", "block", "dm-0")
		if err := os.MkdirAll(filepath.Join(dir, "queue"), 0o700); err != nil {
			t.Fatal(err)
		}
		for path, text := range map[string]string{
			"stat": "  1 2 3 4 5 6 700 8 9 10 11 12 13 20 15 16 17", "inflight": "  0  3", "queue/iostats": test.iostats,
		} {
			if err := os.WriteFile(filepath.Join(dir, path), []byte(text+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got, err := h.totalWritten("dm-0", test.release)
		if got != test.want || !errors.Is(err, test.wantErr) {
			t.Errorf("%+v: got %d and %v", test, got, err)
		}
	}
}
