// Package pin keeps the versions current at which the modules require each other, so
// that go install works for any commit. A pin is a sibling's tag or the pseudo-version of
// a commit. It is current while that commit is an ancestor of HEAD and the sibling's
// sources there equal those of the tree.
package pin

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/distort-io/distort/hack/tools/internal/git"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// sibling is a published module that others require.
type sibling struct {
	repo.Module
	// pin is the version that go.work replaces by the folder; empty when there is none.
	pin string
	// users maps the folders of the modules that require it to the version they name.
	users map[string]string
}

// siblings lists the modules that have to be pinned.
func siblings(tree *repo.Tree) ([]sibling, error) {
	users := map[string]map[string]string{}
	for _, dir := range tree.WorkspaceDirs {
		file, err := tree.ModFile(dir)
		if err != nil {
			return nil, err
		}
		for _, s := range repo.Siblings(file) {
			if users[s.Path] == nil {
				users[s.Path] = map[string]string{}
			}
			users[s.Path][dir] = s.Version
		}
	}
	var all []sibling
	for _, m := range tree.Modules {
		s := sibling{Module: m, users: users[m.Path]}
		for _, r := range tree.Work.Replace {
			if r.Old.Path == m.Path {
				s.pin = r.Old.Version
			}
		}
		if len(s.users) > 0 {
			all = append(all, s)
		}
	}
	return all, nil
}

func (s sibling) userDirs() []string { return slices.Sorted(maps.Keys(s.users)) }

// sources are the pathspecs of the files that can affect a user's build.
func (s sibling) sources() []string {
	paths := []string{s.Dir}
	for _, other := range []string{"**/*_test.go", "**/testdata/**", "**/README.md", "CHANGELOG.md", "go.sum"} {
		paths = append(paths, ":(exclude,glob)"+s.Dir+"/"+other)
	}
	return paths
}

// revision is what git calls a version.
func (s sibling) revision(version string) string {
	if hash, err := module.PseudoVersionRev(version); err == nil {
		return hash
	}
	return "refs/tags/" + s.Dir + "/" + version
}

// needCommitted fails while no commit has the sources of the tree.
func (s sibling) needCommitted(ctx context.Context, g git.Repo) error {
	changed, err := g.Changed(ctx, "HEAD", s.sources()...)
	if err == nil && changed {
		return fmt.Errorf("%s has uncommitted changes, and a pin names a commit: commit them, then run make pin", s.Dir)
	}
	return err
}

// whyStale says why a version is not a current pin; nothing when it is one.
func (s sibling) whyStale(ctx context.Context, g git.Repo, version string) (string, error) {
	if !semver.IsValid(version) {
		return "is not a version", nil
	}
	revision := s.revision(version)
	if contained, err := g.Contains(ctx, revision); err != nil || !contained {
		return "is not an ancestor of HEAD (after a rebase, or in a clone without its tags)", err
	}
	if named, err := module.PseudoVersionTime(version); err == nil {
		if commit, err := g.LastCommit(ctx, revision); err != nil || !commit.Time.Equal(named) {
			return "does not have the time of its commit", err
		}
	}
	if changed, err := g.Changed(ctx, revision, s.sources()...); err != nil || changed {
		return "is older than the last change of its sources", err
	}
	return "", nil
}

// choose returns the version to pin: the last tag if that is current, else the pin if
// that is, else the commit that last changed the sources. Commits that change anything
// else therefore never move a pin.
func (s sibling) choose(ctx context.Context, g git.Repo) (string, error) {
	if err := s.needCommitted(ctx, g); err != nil {
		return "", err
	}
	tagged, err := g.LastVersion(ctx, s.Dir)
	if err != nil {
		return "", err
	}
	for _, version := range []string{tagged, s.pin} {
		if why, err := s.whyStale(ctx, g, version); err != nil || why == "" {
			return version, err
		}
	}
	commit, err := g.LastCommit(ctx, "HEAD", s.sources()...)
	if err != nil {
		return "", err
	}
	base, err := g.LastVersionAt(ctx, commit.Hash, s.Dir)
	if err != nil {
		return "", err
	}
	return module.PseudoVersion(semver.Major(base), base, commit.Time, commit.Hash[:12]), nil
}
