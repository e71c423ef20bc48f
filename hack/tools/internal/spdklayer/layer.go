// Package spdklayer packs an nvmf_tgt that the user has built into a layer of an image.
//
// The layer has the loader and the libraries of the machine that runs this, in a folder of
// their own. So the target may be built on any distribution with glibc, and the other programs
// of the image keep Debian's libraries.
package spdklayer

import (
	"archive/tar"
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	// Target is the path that starts the target: the default of the chart's spdk.target.
	Target = "/usr/local/bin/nvmf_tgt"
	// Shell is the Debian package that an image needs below the layer.
	Shell = "dash"

	name      = "nvmf_tgt"
	program   = "/opt/spdk/bin/" + name
	libraries = "/opt/spdk/lib"
	loader    = libraries + "/ld.so"
)

// launcher is the file at Target. SPDK exits if OpenSSL finds no configuration file.
const launcher = "#!/bin/" + Shell + `
export OPENSSL_CONF="${OPENSSL_CONF:-/dev/null}"
exec ` + loader + " --inhibit-cache --library-path " + libraries + " " + program + ` "$@"
`

// Pack returns the tar file of the layer, for this machine's architecture. dir is SPDK's source
// tree after a build, or the prefix that it was installed in.
func Pack(ctx context.Context, dir string) ([]byte, error) {
	layer, err := pack(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("SPDK_DIR %q: %w", dir, err)
	}
	return layer, nil
}

func pack(ctx context.Context, dir string) ([]byte, error) {
	target, err := find(dir)
	if err != nil {
		return nil, err
	}
	sources, err := dependencies(ctx, target)
	if err != nil {
		return nil, err
	}
	sources[program] = target
	contents := map[string][]byte{Target: []byte(launcher)}
	for path, source := range sources {
		if contents[path], err = os.ReadFile(source); err != nil {
			return nil, err
		}
	}
	var layer bytes.Buffer
	files := tar.NewWriter(&layer)
	for _, path := range slices.Sorted(maps.Keys(contents)) {
		if err := files.WriteHeader(&tar.Header{Name: path[1:], Mode: 0o755, Size: int64(len(contents[path])), ModTime: time.Unix(0, 0)}); err != nil {
			return nil, err
		}
		if _, err := files.Write(contents[path]); err != nil {
			return nil, err
		}
	}
	err = files.Close()
	return layer.Bytes(), err
}

// find returns the program's absolute path. dir may also be the program, or a folder on the way to it.
func find(dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	for _, below := range []string{"", name, "bin/" + name, "build/bin/" + name} {
		path := filepath.Join(dir, below)
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			return filepath.EvalSymlinks(path)
		}
	}
	return "", fmt.Errorf("must be a built or installed SPDK, with build/bin/%s or bin/%[1]s in it", name)
}
