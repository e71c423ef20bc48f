package prepare

import (
	"context"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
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
	work := filepath.Join(dir, "work")
	defer os.RemoveAll(work)
	if err := unpackWithDepends(ctx, w, work, tlshdSuite, "ktls-utils"); err != nil {
		return err
	}
	program := filepath.Join(work, "usr/sbin/tlshd")
	loader := filepath.Join(work, libraryDir, "ld-linux-x86-64.so.2")
	needed, err := librariesOf(ctx, w, work, loader, program)
	if err != nil {
		return err
	}
	return copyPrograms(append(needed, loader, program), dir)
}
