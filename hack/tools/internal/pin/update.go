package pin

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// Update makes every pin current in go.work and the go.mod and go.sum files, and prints
// the pins. It writes nothing unless every sibling can be pinned.
func Update(ctx context.Context, tree *repo.Tree, g git.Repo, out io.Writer) error {
	if err := g.NeedHistory(ctx); err != nil {
		return fmt.Errorf("a pin names a commit, and %w", err)
	}
	all, err := siblings(tree)
	if err != nil {
		return err
	}
	sums := make([]repo.Sums, len(all))
	for i, s := range all {
		if all[i].pin, err = s.choose(ctx, g); err != nil {
			return err
		}
		if sums[i], err = s.sums(ctx, g, all[i].pin); err != nil {
			return err
		}
	}
	for i, s := range all {
		for _, dir := range s.userDirs() {
			if err := s.require(tree, dir, sums[i]); err != nil {
				return err
			}
		}
		if err := s.replace(tree.Work); err != nil {
			return err
		}
		fmt.Fprintln(out, s.Dir, s.pin)
	}
	tree.Work.Cleanup()
	tree.Work.SortBlocks()
	return os.WriteFile(filepath.Join(tree.Root, "go.work"), modfile.Format(tree.Work.Syntax), 0o644)
}

// require writes the pin into a user's go.mod. Only published modules are built outside
// the workspace, and need its checksums.
func (s sibling) require(tree *repo.Tree, dir string, sums repo.Sums) error {
	file, err := tree.ModFile(dir)
	if err != nil {
		return err
	}
	if err := file.AddRequire(s.Path, s.pin); err != nil {
		return err
	}
	folder := filepath.Join(tree.Root, dir)
	if err := os.WriteFile(filepath.Join(folder, "go.mod"), modfile.Format(file.Syntax), 0o644); err != nil {
		return err
	}
	if _, published := tree.Module(dir); !published {
		return nil
	}
	all, err := repo.ReadSums(folder)
	if err != nil {
		return err
	}
	maps.DeleteFunc(all, func(m module.Version, _ string) bool { return m.Path == s.Path })
	maps.Copy(all, sums)
	return all.Write(folder)
}

// replace has go.work replace the pin by the folder. Otherwise the go command would
// download the pin's go.mod, also in the workspace.
func (s sibling) replace(work *modfile.WorkFile) error {
	// The new line is added first, so that it joins the block of the old ones.
	if err := work.AddReplace(s.Path, s.pin, "./"+s.Dir, ""); err != nil {
		return err
	}
	for _, r := range work.Replace {
		if r.Old.Path == s.Path && r.Old.Version != s.pin {
			if err := work.DropReplace(r.Old.Path, r.Old.Version); err != nil {
				return err
			}
		}
	}
	return nil
}
