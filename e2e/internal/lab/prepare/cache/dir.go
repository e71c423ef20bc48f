package cache

import (
	"fmt"
	"os"
	"path/filepath"
)

// EnvDir is the environment variable that moves the cache.
const EnvDir = "DISTORT_CACHE"

// Dir returns the directory of the lab's cache: $DISTORT_CACHE, or "distort"
// below the user's cache directory ($XDG_CACHE_HOME or ~/.cache).
func Dir() (string, error) {
	if dir := os.Getenv(EnvDir); dir != "" {
		absolute, err := filepath.Abs(dir)
		if err != nil {
			return "", fmt.Errorf("%s=%q: %w", EnvDir, dir, err)
		}
		return absolute, nil
	}
	base, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find a cache directory (set %s): %w", EnvDir, err)
	}
	return filepath.Join(base, "distort"), nil
}

// EnvLabDir is the environment variable with the lab's directory. Labs in
// different directories do not disturb each other.
const EnvLabDir = "DISTORT_LAB_DIR"

// LabDir returns the directory of the running lab: $DISTORT_LAB_DIR or "lab" in the cache.
func LabDir() (string, error) {
	if dir := os.Getenv(EnvLabDir); dir != "" {
		return filepath.Abs(dir)
	}
	dir, err := Dir()
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, "lab"), nil
}
