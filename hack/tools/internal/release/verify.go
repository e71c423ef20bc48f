package release

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/mod/semver"

	"github.com/distort-io/distort/hack/tools/internal/boundaries"
	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/pin"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// Verify reports everything that keeps the tree from being released: what
// boundaries, pin and Check find, and versions that contradict the tags.
func Verify(ctx context.Context, tree *repo.Tree, g git.Repo) error {
	problems := []error{boundaries.Check(tree), pin.Check(ctx, tree, g), Check(tree)}
	if !g.IsCheckout(ctx) {
		return errors.Join(problems...)
	}
	states, err := States(ctx, tree, g)
	if err != nil {
		return err
	}
	for _, s := range states {
		problems = append(problems, s.check())
	}
	return errors.Join(problems...)
}

// check compares the version that a train is developed towards with its tags. A
// module proxy never forgets a version: what changed after a tag has another one.
func (s State) check() error {
	switch {
	case s.Last == "":
		return nil
	case semver.Compare(s.Version, s.Last) < 0:
		return fmt.Errorf("%s: %s is %s, and %s/%s is tagged: a version never goes back", versionsFile, s.Dir, s.Version, s.Dir, s.Last)
	case s.Version == s.Last && s.Changed:
		return fmt.Errorf("%s: %s is %s, and the folder changed since that was tagged: bump it", versionsFile, s.Dir, s.Version)
	}
	return nil
}

// checkVersions checks each version by itself.
func (f facts) checkVersions(say func(string, ...any)) {
	for _, dir := range f.trains() {
		if v := f.versions[dir]; semver.Canonical(v) != v || v == "" {
			say("%s: %s is %q, want vX.Y.Z", versionsFile, dir, v)
		}
	}
}
