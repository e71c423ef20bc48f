package compat

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
	"github.com/distort-io/distort/hack/tools/internal/surface"
)

const (
	valuesFile = "charts/distort/values.yaml"
	// releasedValuesDir has the values.yaml of each release. The chart reads them after `helm upgrade --reuse-values`.
	releasedValuesDir = "charts/distort/files/released"
)

// recorder writes a file from the export of a released commit.
type recorder func(ctx context.Context, export, file string) error

// Record writes the surface and the chart's values of each release that lacks them, from an export of its commit.
func Record(ctx context.Context, tree *repo.Tree, g git.Repo, out io.Writer) error {
	all, err := releases(tree)
	if err != nil {
		return err
	}
	for _, r := range all {
		for file, write := range map[string]recorder{r.recording(tree): recordSurface, r.values(tree): recordValues} {
			if _, err := os.Stat(file); err == nil {
				continue
			}
			if err := r.record(ctx, g, file, write); err != nil {
				return fmt.Errorf("record %s: %w", r.short(), err)
			}
			fmt.Fprintln(out, "wrote", file)
		}
	}
	return nil
}

func (r release) values(tree *repo.Tree) string {
	return filepath.Join(tree.Root, releasedValuesDir, r.Version+".yaml")
}

func (r release) record(ctx context.Context, g git.Repo, file string, write recorder) error {
	if err := g.NeedHistory(ctx); err != nil {
		return err
	}
	export, err := os.MkdirTemp("", "distort-release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(export)
	if err := g.Export(ctx, r.Commit, export); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return write(ctx, export, file)
}

func recordSurface(ctx context.Context, export, file string) error {
	tree, err := repo.Open(export)
	if err != nil {
		return err
	}
	found, err := surface.Read(ctx, tree)
	if err != nil {
		return err
	}
	return found.WriteFile(file)
}

func recordValues(_ context.Context, export, file string) error {
	text, err := os.ReadFile(filepath.Join(export, valuesFile))
	if err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}
