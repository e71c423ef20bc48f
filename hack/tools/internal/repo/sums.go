package repo

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/module"
)

// Sums are the checksums of a go.sum. The version of a go.mod file ends in /go.mod.
type Sums map[module.Version]string

// ReadSums reads the go.sum in a folder; there need not be one.
func ReadSums(dir string) (Sums, error) {
	raw, err := os.ReadFile(filepath.Join(dir, "go.sum"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	sums, err := ParseSums(string(raw))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	return sums, nil
}

// ParseSums parses the text of a go.sum.
func ParseSums(text string) (Sums, error) {
	sums := Sums{}
	for line := range strings.Lines(text) {
		switch words := strings.Fields(line); len(words) {
		case 0:
		case 3:
			sums[module.Version{Path: words[0], Version: words[1]}] = words[2]
		default:
			return nil, fmt.Errorf("go.sum: line %q: want module, version and checksum", strings.TrimSpace(line))
		}
	}
	return sums, nil
}

// Siblings are the checksums of the modules of this repository.
func (s Sums) Siblings() Sums {
	ours := maps.Clone(s)
	maps.DeleteFunc(ours, func(m module.Version, _ string) bool { return !strings.HasPrefix(m.Path, ModulePrefix) })
	return ours
}

// Write writes the go.sum in a folder as the go command does; none without checksums.
func (s Sums) Write(dir string) error {
	if len(s) == 0 {
		return nil
	}
	modules := slices.Collect(maps.Keys(s))
	module.Sort(modules)
	var text strings.Builder
	for _, m := range modules {
		fmt.Fprintln(&text, m.Path, m.Version, s[m])
	}
	return os.WriteFile(filepath.Join(dir, "go.sum"), []byte(text.String()), 0o644)
}
