package pin

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// Check reports every pin that is not current, and every file that disagrees with one.
// Without history (an archive, a shallow clone) it compares only go.work and go.mod files.
func Check(ctx context.Context, tree *repo.Tree, g git.Repo) error {
	all, err := siblings(tree)
	if err != nil {
		return err
	}
	hasHistory := g.NeedHistory(ctx) == nil
	var problems []error
	for _, s := range all {
		for _, dir := range s.userDirs() {
			if s.users[dir] != s.pin {
				problems = append(problems, fmt.Errorf("%s/go.mod: requires %s %s, and go.work replaces %q: run make pin", dir, s.Dir, s.users[dir], s.pin))
			}
		}
		if hasHistory {
			problems = append(problems, s.check(ctx, tree, g))
		}
	}
	return errors.Join(problems...)
}

func (s sibling) check(ctx context.Context, tree *repo.Tree, g git.Repo) error {
	if err := s.needCommitted(ctx, g); err != nil {
		return err
	}
	why, err := s.whyStale(ctx, g, s.pin)
	if err != nil {
		return err
	}
	if why != "" {
		return fmt.Errorf("%s is pinned to %q, which %s: run make pin", s.Dir, s.pin, why)
	}
	want, err := s.sums(ctx, g, s.pin)
	if err != nil {
		return err
	}
	var problems []error
	for _, dir := range s.userDirs() {
		if _, published := tree.Module(dir); !published {
			continue
		}
		have, err := repo.ReadSums(filepath.Join(tree.Root, dir))
		if err != nil {
			return err
		}
		for m, sum := range want {
			if have[m] != sum {
				problems = append(problems, fmt.Errorf("%s/go.sum: the checksum of %s %s is missing or wrong: run make pin", dir, s.Dir, m.Version))
			}
		}
	}
	return errors.Join(problems...)
}
