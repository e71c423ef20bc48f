package standalone

import (
	"strings"

	"golang.org/x/mod/semver"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// alignments are the arguments of go mod edit that raise the requirements of a module to
// the highest versions in the workspace. A program is then installed with the versions
// that it was tested with, and the build cache holds each dependency once. Only published
// modules that require siblings are raised: the libraries ask no more of their users than
// they need.
func alignments(tree *repo.Tree, dir string) ([]string, error) {
	if _, published := tree.Module(dir); !published {
		return nil, nil
	}
	own, err := tree.ModFile(dir)
	if err != nil || len(repo.Siblings(own)) == 0 {
		return nil, err
	}
	highest := map[string]string{}
	for _, other := range tree.WorkspaceDirs {
		file, err := tree.ModFile(other)
		if err != nil {
			return nil, err
		}
		for _, r := range file.Require {
			if semver.Compare(r.Mod.Version, highest[r.Mod.Path]) > 0 {
				highest[r.Mod.Path] = r.Mod.Version
			}
		}
	}
	var args []string
	for _, r := range own.Require {
		if to := highest[r.Mod.Path]; semver.Compare(to, r.Mod.Version) > 0 && !strings.HasPrefix(r.Mod.Path, repo.ModulePrefix) {
			args = append(args, "-require="+r.Mod.Path+"@"+to)
		}
	}
	return args, nil
}
