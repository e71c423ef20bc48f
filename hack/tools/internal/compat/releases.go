package compat

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"golang.org/x/mod/semver"
	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

const (
	listFile     = "releases.yaml"
	documentFile = "VERSIONING.md"
	// recordingsDir has the surface of each release.
	recordingsDir = "hack/surfaces"
)

var (
	fullHash   = regexp.MustCompile(`^[0-9a-f]{40}$`)
	formatLine = regexp.MustCompile("Format version ([0-9]+): ([0-9a-f]+)")
)

// release is a commit that users may have installed.
type release struct {
	Version string `json:"version"`
	Commit  string `json:"commit"`
	// Format is the version of what that commit stores.
	Format int `json:"format"`
}

func (r release) short() string { return r.Commit[:7] }

func (r release) recording(tree *repo.Tree) string {
	return filepath.Join(tree.Root, recordingsDir, r.short()+".jsonl")
}

// releases reads the list, and fails unless VERSIONING.md names the first release of each
// format version, and no other.
func releases(tree *repo.Tree) ([]release, error) {
	raw, err := os.ReadFile(filepath.Join(tree.Root, listFile))
	if err != nil {
		return nil, err
	}
	var all []release
	if err := yaml.UnmarshalStrict(raw, &all); err != nil {
		return nil, fmt.Errorf("%s: %w", listFile, err)
	}
	if len(all) == 0 {
		return nil, errors.New(listFile + " lists no release")
	}
	first, last, before := map[string]string{}, 0, ""
	for _, r := range all {
		if !fullHash.MatchString(r.Commit) {
			return nil, fmt.Errorf("%s: commit %q: want the full hash", listFile, r.Commit)
		}
		if semver.Compare(r.Version, before) <= 0 {
			return nil, fmt.Errorf("%s: commit %s has version %q: want one such as v0.1.0, higher than those before it", listFile, r.short(), r.Version)
		}
		if r.Format < max(last, 1) || r.Format > last+1 {
			return nil, fmt.Errorf("%s: commit %s has format %d: formats begin at 1 and rise by one at most", listFile, r.short(), r.Format)
		}
		if r.Format > last {
			first[strconv.Itoa(r.Format)] = r.short()
		}
		last, before = r.Format, r.Version
	}
	document, err := os.ReadFile(filepath.Join(tree.Root, documentFile))
	if err != nil {
		return nil, err
	}
	named := map[string]string{}
	for _, found := range formatLine.FindAllStringSubmatch(string(document), -1) {
		named[found[1]] = found[2]
	}
	if !maps.Equal(named, first) {
		return nil, fmt.Errorf("%s has %v in its lines \"Format version N: COMMIT\", and %s has %v", documentFile, named, listFile, first)
	}
	return all, nil
}
