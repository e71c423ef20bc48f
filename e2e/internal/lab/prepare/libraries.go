package prepare

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/debian"
)

// libraryDir is where Debian's packages have their shared libraries.
const libraryDir = "usr/lib/x86_64-linux-gnu"

// aptOfSuite returns a package manager in dir that knows one suite of the host's mirror, and no other.
func aptOfSuite(ctx context.Context, w *Workshop, dir, suite string) (*debian.Apt, error) {
	sources, err := releaseSources()
	if err != nil {
		return nil, err
	}
	mirror := sources[slices.IndexFunc(sources, func(s debian.Source) bool { return slices.Contains(s.Suites, release) })]
	mirror.Suites = []string{suite}
	return debian.NewApt(ctx, w.Run, dir, []debian.Source{mirror})
}

// unpackWithDepends unpacks a package of a Debian suite into root, with all that it depends on.
func unpackWithDepends(ctx context.Context, w *Workshop, root, suite, name string) error {
	apt, err := aptOfSuite(ctx, w, root, suite)
	if err != nil {
		return err
	}
	files, err := apt.DownloadWithDepends(ctx, name)
	for _, file := range files {
		if err == nil {
			err = debian.Unpack(ctx, w.Run, file, root)
		}
	}
	return err
}

// hostLibraries lists the libraries of a program of the host, and their loader.
func hostLibraries(ctx context.Context, w *Workshop, program string) ([]string, error) {
	list, err := w.Run.Output(ctx, "ldd", program)
	return slices.DeleteFunc(strings.Fields(list), func(word string) bool { return !filepath.IsAbs(word) }), err
}

// librariesOf lists the libraries below root that a loader takes for a program.
func librariesOf(ctx context.Context, w *Workshop, root, loader, program string) ([]string, error) {
	libraries := filepath.Join(root, libraryDir)
	list, err := w.Run.Output(ctx, loader, "--inhibit-cache", "--library-path", libraries, "--list", program)
	needed := slices.DeleteFunc(strings.Fields(list), func(word string) bool { return !strings.HasPrefix(word, libraries) })
	if err == nil && len(needed) == 0 {
		err = fmt.Errorf("%s needs none of its libraries: %s", filepath.Base(program), list)
	}
	return needed, err
}

func copyPrograms(files []string, dir string) error {
	for _, file := range files {
		if err := copyFile(file, filepath.Join(dir, filepath.Base(file)), 0o755); err != nil {
			return err
		}
	}
	return nil
}
