package baselayer

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"
)

func TestLayerIsSortedAndHasNoOwnersTimesOrSetID(t *testing.T) {
	var deb bytes.Buffer
	w := tar.NewWriter(&deb)
	for _, header := range []tar.Header{
		{Name: "./", Typeflag: tar.TypeDir, Mode: 0o755},
		{Name: "./tmp/", Typeflag: tar.TypeDir, Mode: 0o1777},
		{Name: "./bin/mount", Mode: 0o4755, Size: 1, Uid: 7, Gid: 7, ModTime: time.Now()},
		{Name: "./bin/hard", Typeflag: tar.TypeLink, Linkname: "./bin/mount"},
		{Name: "./bin/soft", Typeflag: tar.TypeSymlink, Linkname: "mount", Mode: 0o777},
		{Name: "./usr/share/man/mount.8", Mode: 0o644},
		{Name: "./usr/share/doc/mount/changelog", Mode: 0o644},
		{Name: "./usr/share/doc/mount/copyright", Mode: 0o644},
	} {
		if err := w.WriteHeader(&header); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(make([]byte, header.Size)); err != nil {
			t.Fatal(err)
		}
	}
	root := tree{}
	if err := root.addTar(&deb); err != nil {
		t.Fatal(err)
	}
	layer, err := root.tar()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for files := tar.NewReader(bytes.NewReader(layer)); ; {
		h, err := files.Next()
		if err == io.EOF {
			break
		} else if err != nil || h.Uid != 0 || h.Gid != 0 || h.ModTime.Unix() != 0 {
			t.Fatalf("entry %+v, %v: want root's, without a time", h, err)
		}
		got = append(got, fmt.Sprintf("%s %o %d %s", h.Name, h.Mode, h.Size, h.Linkname))
	}
	want := []string{"bin/hard 755 1 ", "bin/mount 755 1 ", "bin/soft 777 0 mount", "tmp/ 1777 0 ", "usr/share/doc/mount/copyright 644 0 "}
	if !slices.Equal(got, want) {
		t.Errorf("the layer has %q, want %q", got, want)
	}
}
