package prepare

import (
	"context"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// StepMultipath has the files of Debian's multipathd, for a guest of the fast lab.
const StepMultipath = "multipath"

func multipathStep() Step {
	packages := []string{"multipath-tools", "kpartx"}
	return Step{
		Name: StepMultipath, Summary: "Debian's multipathd", Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("multipath 1").String("release", release).Strings("packages", packages).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			work := filepath.Join(dir, "work")
			defer os.RemoveAll(work)
			return unpack(ctx, w, work, dir, packages...)
		},
	}
}
