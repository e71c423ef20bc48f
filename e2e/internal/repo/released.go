package repo

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// EnvRelease names the release that an upgrade starts from, by its version or its commit.
const EnvRelease = "DISTORT_RELEASE"

// Release is an entry of releases.yaml.
type Release struct {
	Version string `json:"version"`
	Commit  string `json:"commit"`
}

// HasMirrors reports whether the release can replicate and migrate volumes.
func (r Release) HasMirrors() bool { return !strings.HasPrefix(r.Version, "v0.0.") }

// HasGuards reports whether the release stages volumes with the guard against misaligned buffers.
func (r Release) HasGuards() bool {
	return !slices.Contains([]string{"v0.0.1", "v0.0.2", "v0.1.0", "v0.2.0"}, r.Version)
}

const releasesFile = "releases.yaml"

// Releases returns the released commits, oldest first.
func Releases(root string) ([]Release, error) {
	path := filepath.Join(root, releasesFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("find the released commit: %w", err)
	}
	var releases []Release
	if err := yaml.Unmarshal(text, &releases); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return releases, nil
}

// Released returns the release that EnvRelease names, or the last one.
func Released(root string) (Release, error) {
	releases, err := Releases(root)
	if err != nil {
		return Release{}, err
	}
	wanted := strings.ToLower(strings.TrimSpace(os.Getenv(EnvRelease)))
	for _, r := range slices.Backward(releases) {
		if wanted == "" || r.Version == "v"+strings.TrimPrefix(wanted, "v") || len(wanted) >= 7 && strings.HasPrefix(r.Commit, wanted) {
			return r, nil
		}
	}
	return Release{}, fmt.Errorf("FROM %q: must be the version or the commit of a release in %s: %v", wanted, filepath.Join(root, releasesFile), releases)
}
