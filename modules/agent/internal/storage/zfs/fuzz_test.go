package zfs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func FuzzParseVdevs(f *testing.F) {
	recorded, _ := filepath.Glob("testdata/zpool-list/*")
	for _, path := range recorded {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(strings.TrimSuffix(string(text), "\n"))
	}
	f.Fuzz(func(t *testing.T, text string) {
		all, err := parseVdevs(strings.Split(text, "\n"))
		if (err == nil) != (len(all) > 0) {
			t.Errorf("read as %+v, %v", all, err)
		}
		for _, v := range all {
			if slices.ContainsFunc(v.disks, func(disk string) bool { return !filepath.IsAbs(disk) }) {
				t.Errorf("vdev %+v has a disk that is no path", v)
			}
		}
	})
}
