package filesystem

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestSuperblocksAreReadAsMkfsWritesThem(t *testing.T) {
	const uuid = "0d5c1b0e-3f0a-4c57-9a53-7c1de2a6b001"
	for name, f := range map[string]Format{
		"ext4":                 {Type: Ext4},
		"ext4, 1 KiB blocks":   {Type: Ext4, Options: []string{"-b", "1024"}},
		"xfs":                  {Type: XFS},
		"xfs, sectors of 4096": {Type: XFS, Options: []string{"-s", "size=4096"}},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath("mkfs." + string(f.Type)); err != nil {
				t.Skipf("%v; the lab suites format volumes in their guests", err)
			}
			image, err := os.Create(filepath.Join(t.TempDir(), "image"))
			if err != nil {
				t.Fatal(err)
			}
			defer image.Close()
			if err := image.Truncate(320 << 20); err != nil {
				t.Fatal(err)
			}
			f.Device, f.UUID, f.Zeroed = image.Name(), uuid, true
			if err := New(Options{}).Format(t.Context(), f); err != nil {
				t.Fatal(err)
			}
			var head [alignment]byte
			if _, err := image.ReadAt(head[:], 0); err != nil {
				t.Fatal(err)
			}
			if c := parseSuperblock(head); !c.Is(f.Type, uuid) {
				t.Errorf("read as %+v", c)
			}
			if head[xfsInProgressAt] = 1; f.Type == XFS && parseSuperblock(head).Recognised {
				t.Error("recognised what mkfs.xfs has not finished")
			}
		})
	}
}
