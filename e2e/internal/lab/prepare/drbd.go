package prepare

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// drbdStep unpacks the two programs that set up the DRBD of the kernel, which has version 8.4.
func drbdStep() Step {
	return Step{
		Name: StepDRBD, Summary: "Debian's tools for DRBD", Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("drbd 1").String("release", release).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			work := filepath.Join(dir, "work")
			defer os.RemoveAll(work)
			if err := unpack(ctx, w, work, work, "drbd-utils"); err != nil {
				return err
			}
			return errors.Join(
				copyFile(filepath.Join(work, "lib", "drbd", "drbdsetup-84"), filepath.Join(dir, "drbdsetup"), 0o755),
				copyFile(filepath.Join(work, "sbin", "drbdmeta"), filepath.Join(dir, "drbdmeta"), 0o755),
			)
		},
	}
}
