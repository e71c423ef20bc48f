package debian

import (
	"slices"
	"testing"
)

func TestKernelReleasesAreSortedByTheirNumbers(t *testing.T) {
	packages := []string{
		"linux-image-6.18.9+deb13-amd64", "linux-image-6.18.15+deb13-amd64", "linux-image-6.18.15+deb13-cloud-amd64",
		"linux-image-7.3.11+deb13-amd64", "linux-image-7.3.11+deb13-amd64-dbg", "linux-image-amd64", "linux-image-6.1.0-37-amd64",
	}
	for series, want := range map[string][]string{
		"6.18": {"6.18.15+deb13-amd64", "6.18.9+deb13-amd64"},
		"6.1":  {"6.1.0-37-amd64"},
		"5.10": nil,
		"":     {"7.3.11+deb13-amd64", "6.18.15+deb13-amd64", "6.18.9+deb13-amd64", "6.1.0-37-amd64"},
	} {
		if got := KernelReleases(packages, series); !slices.Equal(got, want) {
			t.Errorf("series %q: got %v, want %v", series, got, want)
		}
	}
}
