package pin

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/mod/module"
	"golang.org/x/mod/sumdb/dirhash"
	"golang.org/x/mod/zip"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// sums computes the two lines of go.sum for a version, from its commit and without a
// server, as the go command does after a download.
func (s sibling) sums(ctx context.Context, g git.Repo, version string) (repo.Sums, error) {
	scratch, err := os.MkdirTemp("", "distort-pin-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	if err := g.Export(ctx, s.revision(version), scratch); err != nil {
		return nil, err
	}
	dir := filepath.Join(scratch, s.Dir)
	// A module without a license of its own gets that of the repository.
	err = os.Link(filepath.Join(scratch, "LICENSE"), filepath.Join(dir, "LICENSE"))
	if err != nil && !errors.Is(err, fs.ErrExist) && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	m := module.Version{Path: s.Path, Version: version}
	archive, err := os.CreateTemp(scratch, "*.zip")
	if err != nil {
		return nil, err
	}
	if err := errors.Join(zip.CreateFromDir(archive, m, dir), archive.Close()); err != nil {
		return nil, err
	}
	files, err := dirhash.HashZip(archive.Name(), dirhash.Hash1)
	if err != nil {
		return nil, err
	}
	goMod, err := dirhash.Hash1([]string{"go.mod"}, func(name string) (io.ReadCloser, error) { return os.Open(filepath.Join(dir, name)) })
	if err != nil {
		return nil, err
	}
	return repo.Sums{m: files, {Path: s.Path, Version: version + "/go.mod"}: goMod}, nil
}
