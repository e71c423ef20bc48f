package images

import (
	"runtime"
	"slices"
	"testing"
)

func TestParsePlatforms(t *testing.T) {
	for list, want := range map[string][]string{
		"":                            {runtime.GOARCH},
		"linux/arm64":                 {"arm64"},
		"linux/arm64/v8, Linux/AMD64": {"amd64", "arm64"},
		"aarch64 x86_64 linux/amd64":  {"amd64", "arm64"},
		"linux/amd64,linux/riscv64":   nil,
		"windows/amd64":               nil,
	} {
		if got, err := ParsePlatforms(list); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("ParsePlatforms(%q) = %v, %v, want %v", list, got, err, want)
		}
	}
}
