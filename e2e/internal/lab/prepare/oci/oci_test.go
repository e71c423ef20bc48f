package oci

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func TestImageHasItsEntriesAndIsTheSameEachTime(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(dir, "program")
	if err := os.WriteFile(program, []byte("content"), 0o600); err != nil {
		t.Fatal(err)
	}
	image := Image{
		Reference: "distort.local/test:lab", Config: v1.Config{Entrypoint: []string{"/usr/bin/a"}},
		Entries: []Entry{{Path: "/usr/bin/b", Link: "a"}, {Path: "/usr/bin/a", Source: program}, {Path: "/tmp", Mode: 0o1777}},
	}
	first, second := filepath.Join(dir, "first"), filepath.Join(dir, "second")
	for _, file := range []string{first, second} {
		if err := Write(file, image); err != nil {
			t.Fatal(err)
		}
		slices.Reverse(image.Entries)
	}
	if !bytes.Equal(must(os.ReadFile(first))(t), must(os.ReadFile(second))(t)) {
		t.Error("the same entries in another order gave another archive")
	}

	tag := must(name.NewTag(image.Reference))(t)
	read := must(tarball.ImageFromPath(first, &tag))(t)
	if diff := cmp.Diff(image.Config, must(read.ConfigFile())(t).Config); diff != "" {
		t.Errorf("configuration (-want +got):\n%s", diff)
	}
	var got []string
	for files := tar.NewReader(mutate.Extract(read)); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(header, err)(t)
		got = append(got, fmt.Sprintf("%s %o %s%s", header.Name, header.Mode, header.Linkname, must(io.ReadAll(files))(t)))
	}
	want := []string{"tmp 1777 ", "usr 755 ", "usr/bin 755 ", "usr/bin/a 755 content", "usr/bin/b 755 a"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}
