package devmapper_test

import (
	"errors"
	"io/fs"
	"os"
	"testing"
	"testing/fstest"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
)

func TestAMappedVolumeIsNotCalledInactiveWithoutTheControlNode(t *testing.T) {
	h := &devmapper.Host{Sys: t.TempDir(), Dev: t.TempDir()}
	if err := h.Deactivate(t.Context(), "group", "vol-a"); err != nil {
		t.Errorf("without a mapping: %v", err)
	}
	if err := os.CopyFS(h.Sys, fstest.MapFS{
		"module/dm_mod":           {Mode: fs.ModeDir},
		"block/dm-0/slaves":       {Mode: fs.ModeDir},
		"block/dm-0/size":         {Data: []byte("8192\n")},
		"block/dm-0/dm/name":      {Data: []byte("group-vol--a\n")},
		"block/dm-0/dm/uuid":      {},
		"block/dm-0/dm/suspended": {Data: []byte("0\n")},
	}); err != nil {
		t.Fatal(err)
	}
	if err := h.Deactivate(t.Context(), "group", "vol-a"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("with a mapping: %v, want the missing control node", err)
	}
}
