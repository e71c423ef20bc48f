package repo

import (
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

// Released returns the last of the released commits that releases.yaml lists.
func Released(root string) (string, error) {
	path := filepath.Join(root, "releases.yaml")
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("find the released commit: %w", err)
	}
	var releases []struct {
		Commit string `json:"commit"`
	}
	if err := yaml.Unmarshal(text, &releases); err != nil {
		return "", fmt.Errorf("read %s: %w", path, err)
	}
	if len(releases) == 0 {
		return "", fmt.Errorf("%s lists no commit", path)
	}
	return releases[len(releases)-1].Commit, nil
}
