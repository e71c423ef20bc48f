package baselayer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// recipeVersion is part of the name of a cached layer. Raise it when the same
// packages give another layer.
const recipeVersion = 1

// Base names a layer.
type Base struct {
	// Name is used in messages and file names.
	Name string
	// Packages are the Debian packages whose tools the program runs.
	Packages []string
}

// Cache keeps layers in a directory. Several processes may share it.
type Cache struct {
	Dir string
	// Mirror is the URL of a Debian archive. Security updates are expected at
	// the same URL with the suffix "-security".
	Mirror string
	// Keyring is the file with the keys that sign the archive.
	Keyring string
	// Log receives the progress.
	Log io.Writer
}

// CacheFromEnvironment returns the cache that DISTORT_CACHE, DEBIAN_MIRROR and
// DEBIAN_KEYRING describe.
func CacheFromEnvironment(log io.Writer) (Cache, error) {
	root := os.Getenv("DISTORT_CACHE")
	if root == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return Cache{}, fmt.Errorf("name a directory for the cache in DISTORT_CACHE: %w", err)
		}
		root = filepath.Join(home, ".cache", "distort")
	}
	// apt needs absolute paths.
	dir, err := filepath.Abs(filepath.Join(root, "images"))
	if err != nil {
		return Cache{}, err
	}
	keyring, err := filepath.Abs(cmp.Or(os.Getenv("DEBIAN_KEYRING"), defaultKeyring))
	return Cache{Dir: dir, Mirror: cmp.Or(os.Getenv("DEBIAN_MIRROR"), defaultMirror), Keyring: keyring, Log: log}, err
}

// Path returns the tar file of a layer, which exists after Fill.
func (c Cache) Path(base Base, arch string) string {
	key := sha256.Sum256(fmt.Append(nil, recipeVersion, c.Mirror, base.Packages))
	return filepath.Join(c.Dir, fmt.Sprintf("%s-%s-%x.tar", base.Name, arch, key[:6]))
}

// Fill builds the layers that the cache lacks, or all of them with refresh.
func (c Cache) Fill(ctx context.Context, bases []Base, arch string, refresh bool) error {
	var missing []Base
	for _, base := range bases {
		if _, err := os.Stat(c.Path(base, arch)); refresh || err != nil {
			missing = append(missing, base)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	if err := checkApt(c.Keyring); err != nil {
		return err
	}
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(c.Dir, "apt-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	fmt.Fprintf(c.Log, "reading the package lists of %s for %s\n", c.Mirror, arch)
	archive, err := openArchive(ctx, scratch, c.Mirror, c.Keyring, arch)
	if err != nil {
		return err
	}
	for _, base := range missing {
		packages := append([]string{"base-files", "ca-certificates"}, base.Packages...)
		fmt.Fprintf(c.Log, "unpacking the base of %s for %s: %s\n", base.Name, arch, strings.Join(packages, " "))
		if err := build(ctx, archive, packages, c.Path(base, arch)); err != nil {
			return fmt.Errorf("base of %s for %s: %w", base.Name, arch, err)
		}
	}
	return nil
}

// build writes the layer to path, which never holds a part of one.
func build(ctx context.Context, archive archive, packages []string, path string) error {
	debs, err := archive.download(ctx, packages)
	if err != nil {
		return err
	}
	root := tree{}
	for _, deb := range debs {
		if err := root.addPackage(ctx, deb); err != nil {
			return err
		}
	}
	root.configure()
	layer, err := root.tar()
	if err != nil {
		return err
	}
	partial := filepath.Join(archive.dir, "layer.tar")
	if err := os.WriteFile(partial, layer, 0o644); err != nil {
		return err
	}
	return os.Rename(partial, path)
}
