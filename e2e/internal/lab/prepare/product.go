package prepare

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// Names in the artifacts of StepProduct and StepReleased, beside the images.
const (
	// Explainer is the kubectl plugin; only the checkout's is built.
	Explainer = "kubectl-distort"
	// ImageValues are the values of the chart that name the images by digest.
	ImageValues = "values.yaml"
	// ReleasedChart is the chart of the released commit.
	ReleasedChart = "chart"
)

// EnvSPDK names the folder of an SPDK that is packed into the product's images.
const EnvSPDK = "DISTORT_SPDK_DIR"

// HasSPDK reports whether the product's images were built with SPDK.
func HasSPDK(made Artifacts) bool {
	_, err := os.Stat(filepath.Join(made[StepProduct], "distort-spdk.oci.tar"))
	return made[StepProduct] != "" && err == nil
}

// productStep builds the images of this checkout as `make images` does.
func productStep() Step {
	return Step{
		Name: StepProduct, Summary: "images of this checkout, and kubectl-distort", Lane: LaneCompile, Keep: 3,
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := imageRecipe(w, "product 4")
			if dir := os.Getenv(EnvSPDK); dir != "" {
				resolved, err := filepath.EvalSymlinks(dir)
				if err != nil {
					return "", fmt.Errorf("SPDK_DIR %q: must be a built or installed SPDK: %w", dir, err)
				}
				key.String("spdk", resolved).Tree(resolved, "nvmf_tgt", "*.so.*")
			}
			return key.Files(w.Repo, "go.work", "go.work.sum").
				Tree(filepath.Join(w.Repo, "modules"), "*.go", "*.rules", "*.sh", "*.html", "*.css", "*.js", "*.svg", "go.mod", "go.sum").Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			if err := buildImages(ctx, w, w.Repo, dir, os.Getenv(EnvSPDK)); err != nil {
				return err
			}
			return w.buildProgram(ctx, filepath.Join(dir, Explainer), "./modules/manager/cmd/"+Explainer)
		},
	}
}

// releasedStep builds the images of a released commit, and keeps its chart.
func releasedStep() Step {
	return Step{
		Name: StepReleased, Summary: "images and chart of the released commit", Lane: LaneCompile, Keep: 2,
		Key: func(_ context.Context, w *Workshop) (string, error) {
			release, err := repo.Released(w.Repo)
			if err != nil {
				return "", err
			}
			return imageRecipe(w, "released 1").String("commit", release.Commit).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			release, err := repo.Released(w.Repo)
			if err != nil {
				return err
			}
			source := filepath.Join(dir, "source")
			defer os.RemoveAll(source)
			archive := filepath.Join(source, "source.tar")
			if err := os.Mkdir(source, 0o755); err != nil {
				return err
			}
			if err := w.Run.In(w.Repo).Run(ctx, "git", "archive", "--output", archive, release.Commit); err != nil {
				return fmt.Errorf("export the released commit (a shallow clone needs `git fetch --unshallow`): %w", err)
			}
			if err := w.Run.In(source).Run(ctx, "tar", "--extract", "--file", archive); err != nil {
				return err
			}
			if err := buildImages(ctx, w, source, dir, ""); err != nil {
				return err
			}
			return os.Rename(filepath.Join(source, "charts", "distort"), filepath.Join(dir, ReleasedChart))
		},
	}
}

// imageRecipe starts a key with the code that makes images.
func imageRecipe(w *Workshop, recipe string) *cache.Key {
	key := cache.NewKey(recipe)
	for _, pkg := range []string{"baselayer", "images", "imagescmd", "spdklayer"} {
		key.Tree(filepath.Join(w.Repo, "hack", "tools", "internal", pkg), "*.go")
	}
	return key
}

func buildImages(ctx context.Context, w *Workshop, source, dir, spdk string) error {
	return w.compiler().In(w.Repo).RunOnNetwork(ctx, "go", "run", "-trimpath", "./hack/tools/cmd/images", "--output", dir, "--registry", registry, "--source", source, "--spdk-dir", spdk)
}
