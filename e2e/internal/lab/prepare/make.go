package prepare

import (
	"context"
	"io"
	"os"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// Make runs the named steps of the catalogue and what they need, in the user's
// cache. No name means what Plan says. Kubernetes is the version in $DISTORT_KUBERNETES.
func Make(ctx context.Context, progress io.Writer, only []string) (Artifacts, error) {
	root, err := repo.Root()
	if err != nil {
		return nil, err
	}
	dir, err := cache.Dir()
	if err != nil {
		return nil, err
	}
	catalogue, err := Catalogue(os.Getenv(EnvKubernetes))
	if err != nil {
		return nil, err
	}
	steps, err := Plan(catalogue, only)
	if err != nil {
		return nil, err
	}
	preparer := &Preparer{Repo: root, Store: cache.NewStore(dir), Progress: NewProgress(progress)}
	return preparer.Run(ctx, steps)
}
