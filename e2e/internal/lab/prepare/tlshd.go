package prepare

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/debian"
)

// tlshdSuite is the first Debian with ktls-utils.
const tlshdSuite = "trixie"

// tlshdStep puts the kernel's handshake daemon into one folder with its libraries and their loader, which are
// newer than those of the guests.
func tlshdStep() Step {
	return Step{
		Name: "tlshd", Summary: "the TLS handshake daemon of Debian " + tlshdSuite, Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("tlshd 1").String("suite", tlshdSuite).Sum()
		},
		Build: buildTLSHD,
	}
}

func buildTLSHD(ctx context.Context, w *Workshop, dir string) error {
	sources, err := releaseSources()
	if err != nil {
		return err
	}
	mirror := sources[slices.IndexFunc(sources, func(s debian.Source) bool { return slices.Contains(s.Suites, release) })]
	mirror.Suites = []string{tlshdSuite}
	work := filepath.Join(dir, "work")
	defer os.RemoveAll(work)
	apt, err := debian.NewApt(ctx, w.Run, work, []debian.Source{mirror})
	if err != nil {
		return err
	}
	files, err := apt.DownloadWithDepends(ctx, "ktls-utils")
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := debian.Unpack(ctx, w.Run, file, work); err != nil {
			return err
		}
	}
	program, libraries := filepath.Join(work, "usr/sbin/tlshd"), filepath.Join(work, "usr/lib/x86_64-linux-gnu")
	loader := filepath.Join(libraries, "ld-linux-x86-64.so.2")
	list, err := w.Run.Output(ctx, loader, "--inhibit-cache", "--library-path", libraries, "--list", program)
	if err != nil {
		return err
	}
	needed := slices.DeleteFunc(strings.Fields(list), func(word string) bool { return !strings.HasPrefix(word, libraries) })
	if len(needed) == 0 {
		return fmt.Errorf("tlshd needs none of its libraries: %s", list)
	}
	for _, file := range append(needed, loader, program) {
		if err := copyFile(file, filepath.Join(dir, filepath.Base(file)), 0o755); err != nil {
			return err
		}
	}
	return nil
}
