package git

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Commit is a commit's full hash and the time at which it was committed.
type Commit struct {
	Hash string
	Time time.Time
}

// NeedHistory returns an error that says why earlier commits cannot be read: the
// sources are an unpacked archive, or the clone is shallow.
func (r Repo) NeedHistory(ctx context.Context) error {
	if !r.IsCheckout(ctx) {
		return fmt.Errorf("%s is not a git checkout", r.Dir)
	}
	shallow, err := r.run(ctx, "rev-parse", "--is-shallow-repository")
	if err == nil && shallow == "true" {
		return fmt.Errorf("%s is a shallow clone (git fetch --unshallow --tags completes it)", r.Dir)
	}
	return err
}

// Contains reports whether the revision exists and is HEAD or an ancestor of it.
func (r Repo) Contains(ctx context.Context, revision string) (bool, error) {
	for _, args := range [][]string{
		{"rev-parse", "--verify", "--quiet", revision + "^{commit}"},
		{"merge-base", "--is-ancestor", revision, "HEAD"},
	} {
		if _, err := r.run(ctx, args...); saysNo(err) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	return true, nil
}

// LastCommit is the newest commit up to the revision that changed the paths; without
// paths it is the revision's own commit.
func (r Repo) LastCommit(ctx context.Context, revision string, paths ...string) (Commit, error) {
	out, err := r.run(ctx, append([]string{"log", "-1", "--no-show-signature", "--format=%H %ct", revision, "--"}, paths...)...)
	if err != nil {
		return Commit{}, err
	}
	hash, unix, _ := strings.Cut(out, " ")
	seconds, err := strconv.ParseInt(unix, 10, 64)
	if err != nil {
		return Commit{}, fmt.Errorf("no commit up to %s has %q", revision, paths)
	}
	return Commit{Hash: hash, Time: time.Unix(seconds, 0).UTC()}, nil
}

// CloneBare creates a bare repository that has what a push of HEAD would publish: its
// history as the branch main, and the tags in that history.
func (r Repo) CloneBare(ctx context.Context, into string) error {
	if _, err := r.run(ctx, "init", "--quiet", "--bare", "--initial-branch=main", into); err != nil {
		return err
	}
	_, err := r.run(ctx, "--git-dir="+into, "fetch", "--quiet", r.Dir, "HEAD:refs/heads/main")
	return err
}

// Files lists the files of a revision that match a pattern of package path.
func (r Repo) Files(ctx context.Context, revision, pattern string) ([]string, error) {
	out, err := r.run(ctx, "ls-tree", "-r", "--name-only", revision)
	return slices.DeleteFunc(strings.Split(out, "\n"), func(name string) bool {
		matched, _ := path.Match(pattern, name)
		return !matched
	}), err
}

// Show returns a file of a revision, without its last newline.
func (r Repo) Show(ctx context.Context, revision, file string) (string, error) {
	return r.run(ctx, "show", revision+":"+file)
}

// saysNo reports whether git answered a question with exit code 1.
func saysNo(err error) bool {
	var exit *exec.ExitError
	return errors.As(err, &exit) && exit.ExitCode() == 1
}
