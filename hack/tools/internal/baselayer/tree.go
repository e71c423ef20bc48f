package baselayer

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// tree is a root file system in memory, by paths without the leading slash.
type tree map[string]node

type node struct {
	kind    byte
	mode    int64
	link    string
	content []byte
}

// setID are the mode bits that no file of an image has.
const setID = 0o6000

// unused are the beginnings of paths that are left out.
var unused = []string{
	"usr/share/man/", "usr/share/info/", "usr/share/locale/", "usr/share/lintian/", "usr/share/bash-completion/",
	"usr/lib/x86_64-linux-gnu/gconv/", "usr/lib/aarch64-linux-gnu/gconv/", "usr/sbin/xfs_scrub",
}

func isUnused(name string, kind byte) bool {
	if strings.HasPrefix(name, "usr/share/doc/") && kind == tar.TypeReg {
		return path.Base(name) != "copyright"
	}
	return name == "." || slices.ContainsFunc(unused, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// addPackage adds the files of a Debian package, and its control file where
// scanners look for the packages of an image that has no dpkg.
func (t tree) addPackage(ctx context.Context, deb string) error {
	control, err := output(exec.CommandContext(ctx, "dpkg-deb", "--field", deb))
	if err != nil {
		return err
	}
	files, err := output(exec.CommandContext(ctx, "dpkg-deb", "--fsys-tarfile", deb))
	if err != nil {
		return err
	}
	name, _, _ := strings.Cut(filepath.Base(deb), "_")
	t.addFile("var/lib/dpkg/status.d/"+name, control)
	if err := t.addTar(bytes.NewReader(files)); err != nil {
		return fmt.Errorf("unpack %s: %w", name, err)
	}
	return nil
}

func (t tree) addTar(r io.Reader) error {
	files := tar.NewReader(r)
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		name := path.Clean(header.Name)
		if isUnused(name, header.Typeflag) {
			continue
		}
		// A hard link becomes a copy, because sorting may put it before its target.
		if header.Typeflag == tar.TypeLink {
			if target, ok := t[path.Clean(header.Linkname)]; ok {
				t[name] = target
			}
			continue
		}
		content, err := io.ReadAll(files)
		if err != nil {
			return err
		}
		t[name] = node{kind: header.Typeflag, mode: header.Mode &^ setID, link: header.Linkname, content: content}
	}
}

func (t tree) addFile(name string, content []byte) {
	t[name] = node{kind: tar.TypeReg, mode: 0o644, content: content}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if _, ok := t[dir]; !ok {
			t[dir] = node{kind: tar.TypeDir, mode: 0o755}
		}
	}
}

// configure adds what the maintainer scripts of the packages would create.
func (t tree) configure() {
	var bundle []byte
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if strings.HasPrefix(name, "usr/share/ca-certificates/") && strings.HasSuffix(name, ".crt") {
			bundle = append(append(bundle, bytes.TrimSpace(t[name].content)...), '\n')
		}
	}
	t.addFile("etc/ssl/certs/ca-certificates.crt", bundle)
	t.addFile("etc/passwd", []byte("root:x:0:0:root:/:/nonexistent\nnonroot:x:65532:65532:nonroot:/:/nonexistent\n"))
	t.addFile("etc/group", []byte("root:x:0:\nnonroot:x:65532:\n"))
	t["etc/mtab"] = node{kind: tar.TypeSymlink, mode: 0o777, link: "/proc/self/mounts"}
}

// tar returns the tree sorted by name, owned by root and without times.
func (t tree) tar() ([]byte, error) {
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for _, name := range slices.Sorted(maps.Keys(t)) {
		n := t[name]
		if n.kind == tar.TypeDir {
			name += "/"
		}
		header := &tar.Header{Typeflag: n.kind, Name: name, Linkname: n.link, Mode: n.mode, Size: int64(len(n.content)), ModTime: time.Unix(0, 0)}
		if err := w.WriteHeader(header); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if _, err := w.Write(n.content); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	err := w.Close()
	return layer.Bytes(), err
}
