// Package standalone runs the go command on one module with GOWORK=off, so that only
// its own go.mod and go.sum count. The siblings are those of the tree, committed or not;
// package install tests the pinned ones.
package standalone

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// Options of Run.
type Options struct {
	// Dirs are the module folders; all published modules when empty.
	Dirs []string
	// BuildOnly builds and vets, tests included, and runs nothing.
	BuildOnly bool
	// Out receives what the go command prints.
	Out io.Writer
}

// Run builds, vets and tests modules outside the workspace.
func Run(ctx context.Context, tree *repo.Tree, opts Options) error {
	dirs := opts.Dirs
	if len(dirs) == 0 {
		for _, m := range tree.Modules {
			dirs = append(dirs, m.Dir)
		}
	}
	for _, dir := range dirs {
		if err := runModule(ctx, tree, dir, opts); err != nil {
			return fmt.Errorf("%s outside the workspace: %w", dir, err)
		}
	}
	return nil
}

func runModule(ctx context.Context, tree *repo.Tree, dir string, opts Options) error {
	scratch, err := os.MkdirTemp("", "distort-module-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	g := goCommand{dir: filepath.Join(tree.Root, dir), out: opts.Out}
	modFile, err := replaceSiblings(ctx, tree, g, scratch)
	if err != nil {
		return err
	}
	fmt.Fprintf(opts.Out, "== %s with GOWORK=off\n", dir)
	if err := g.run(ctx, "build", "-modfile="+modFile, "./..."); err != nil {
		return err
	}
	if opts.BuildOnly {
		return g.run(ctx, "vet", "-modfile="+modFile, "./...")
	}
	return g.run(ctx, "test", "-modfile="+modFile, "./...")
}

// replaceSiblings returns a copy of the module's go.mod, in scratch, that replaces the
// siblings by the tree. No replace line is ever committed.
func replaceSiblings(ctx context.Context, tree *repo.Tree, g goCommand, scratch string) (string, error) {
	modFile, err := copyModFiles(g.dir, scratch)
	if err != nil {
		return "", err
	}
	edit := []string{"mod", "edit"}
	for _, m := range tree.Modules {
		edit = append(edit, "-replace="+m.Path+"="+filepath.Join(tree.Root, m.Dir))
	}
	return modFile, g.run(ctx, append(edit, modFile)...)
}

// Tidy runs go mod tidy for the modules, aligns them with the workspace, and leaves their
// pins as they are. Tidying one can raise a version that an earlier one has to follow.
func Tidy(ctx context.Context, tree *repo.Tree, dirs []string, diff bool, out io.Writer) error {
	for todo := dirs; len(todo) > 0; {
		for _, dir := range todo {
			if err := tidyModule(ctx, tree, dir, diff, out); err != nil {
				return err
			}
		}
		todo = nil
		for _, dir := range dirs {
			raise, err := alignments(tree, dir)
			if err != nil {
				return err
			}
			if len(raise) > 0 {
				todo = append(todo, dir)
			}
		}
	}
	return nil
}

func tidyModule(ctx context.Context, tree *repo.Tree, dir string, diff bool, out io.Writer) error {
	scratch, err := os.MkdirTemp("", "distort-tidy-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	g := goCommand{dir: filepath.Join(tree.Root, dir), out: out}
	modFile, err := replaceSiblings(ctx, tree, g, scratch)
	if err != nil {
		return err
	}
	raise, err := alignments(tree, dir)
	if err != nil {
		return err
	}
	if err := g.run(ctx, slices.Concat([]string{"mod", "edit", "-fmt"}, raise, []string{modFile})...); err != nil {
		return err
	}
	if err := g.run(ctx, "mod", "tidy", "-modfile="+modFile); err != nil {
		return err
	}
	undo := []string{"mod", "edit"}
	for _, m := range tree.Modules {
		undo = append(undo, "-dropreplace="+m.Path)
	}
	if err := g.run(ctx, append(undo, modFile)...); err != nil {
		return err
	}
	if err := restoreSiblingSums(g.dir, scratch); err != nil {
		return err
	}
	return compareOrCopy(scratch, g.dir, dir, diff)
}

// restoreSiblingSums adds the checksums of the siblings again, which go mod tidy drops
// for modules that are replaced by folders.
func restoreSiblingSums(source, scratch string) error {
	before, err := repo.ReadSums(source)
	if err != nil {
		return err
	}
	tidied, err := repo.ReadSums(scratch)
	if err != nil {
		return err
	}
	maps.Copy(tidied, before.Siblings())
	return tidied.Write(scratch)
}

// compareOrCopy brings the tidied files back, or with diff says which differ.
func compareOrCopy(scratch, source, dir string, diff bool) error {
	for _, name := range []string{"go.mod", "go.sum"} {
		want, err := os.ReadFile(filepath.Join(scratch, name))
		if os.IsNotExist(err) {
			continue
		}
		if err != nil {
			return err
		}
		have, err := os.ReadFile(filepath.Join(source, name))
		if err != nil && !os.IsNotExist(err) {
			return err
		}
		if string(have) == string(want) {
			continue
		}
		if diff {
			return fmt.Errorf("%s/%s is not tidy: run make tidy", dir, name)
		}
		if err := os.WriteFile(filepath.Join(source, name), want, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// copyModFiles copies go.mod and go.sum to scratch and returns the copy of
// go.mod; the go command keeps a go.sum beside a -modfile.
func copyModFiles(source, scratch string) (string, error) {
	for _, name := range []string{"go.mod", "go.sum"} {
		raw, err := os.ReadFile(filepath.Join(source, name))
		if name == "go.sum" && os.IsNotExist(err) {
			continue
		}
		if err != nil {
			return "", err
		}
		if err := os.WriteFile(filepath.Join(scratch, name), raw, 0o644); err != nil {
			return "", err
		}
	}
	return filepath.Join(scratch, "go.mod"), nil
}

type goCommand struct {
	dir string
	out io.Writer
}

func (g goCommand) run(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = g.dir
	cmd.Env = append(os.Environ(), "GOWORK=off")
	cmd.Stdout, cmd.Stderr = g.out, g.out
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return nil
}
