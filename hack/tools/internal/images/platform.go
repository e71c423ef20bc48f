package images

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// architectures have the same names in Go, Debian and OCI.
var architectures = []string{"amd64", "arm64"}

// ParsePlatforms returns the sorted architectures of a list such as
// "linux/amd64,linux/arm64". An empty list means the host's architecture, or
// amd64 where there are no images for that.
func ParsePlatforms(list string) ([]string, error) {
	var archs []string
	for _, platform := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		arch := strings.TrimPrefix(strings.ToLower(platform), "linux/")
		switch arch {
		case "x86_64":
			arch = "amd64"
		case "aarch64", "arm64/v8":
			arch = "arm64"
		}
		if !slices.Contains(architectures, arch) {
			return nil, fmt.Errorf("platform %q is not supported: must be linux/amd64 or linux/arm64", platform)
		}
		archs = append(archs, arch)
	}
	if len(archs) > 0 {
		slices.Sort(archs)
		return slices.Compact(archs), nil
	}
	if slices.Contains(architectures, runtime.GOARCH) {
		return []string{runtime.GOARCH}, nil
	}
	return []string{"amd64"}, nil
}
