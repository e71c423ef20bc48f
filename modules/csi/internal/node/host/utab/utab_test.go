package utab_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/utab"
)

func TestOnlyOurLinesAreReplaced(t *testing.T) {
	const foreign = "SRC=/dev/sdb TARGET=/srv ROOT=/ OPTS=_netdev\n"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "utab"), []byte(foreign), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		mounts []filesystem.Mount
		want   string
	}{
		{[]filesystem.Mount{{Source: "/dev/dm-0", Path: "/a b", Root: "/"}}, `SRC=/dev/dm-0 TARGET=/a\040b ROOT=/ ATTRS=storage.distort.io OPTS=_netdev` + "\n"},
		{nil, ""},
	} {
		if err := utab.Dir(dir).Set(c.mounts); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(filepath.Join(dir, "utab")); err != nil || string(got) != foreign+c.want {
			t.Errorf("utab has %q, %v; want %q", got, err, foreign+c.want)
		}
	}
}
