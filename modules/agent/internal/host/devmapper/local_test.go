package devmapper

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyNVMeDrivesWithATimeoutGiveRequestsUp(t *testing.T) {
	h := &Host{Sys: t.TempDir()}
	parameters := filepath.Join(h.Sys, "module", "nvme_core", "parameters")
	err := os.MkdirAll(parameters, 0o700)
	for _, dir := range []string{"dm-2/slaves/dm-1", "dm-1/slaves/nvme0n1", "dm-3/slaves/nvme0n1", "dm-3/slaves/vdb", "zd0/slaves"} {
		err = errors.Join(err, os.MkdirAll(filepath.Join(h.Sys, "block", dir), 0o700))
	}
	for _, c := range []struct {
		device, timeout string
		want            bool
	}{
		{"/dev/nvme0n1p1", "30", true}, {"/dev/dm-2", "30", true},
		{"/dev/nvme0n1p1", "4294967295", false}, {"/dev/dm-3", "30", false}, {"/dev/zd0", "30", false}, {"/dev/loop0p1", "30", false},
	} {
		if err := errors.Join(err, os.WriteFile(filepath.Join(parameters, "io_timeout"), []byte(c.timeout+"\n"), 0o600)); err != nil {
			t.Fatal(err)
		}
		if got := h.TimesOut(c.device); got != c.want {
			t.Errorf("%s with a timeout of %s s: %t", c.device, c.timeout, got)
		}
	}
}
