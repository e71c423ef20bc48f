package suite

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// steps are what suites need that the lab does not boot from.
var steps = map[string][]string{
	"pools":   {prepare.StepZFS},
	"restore": {prepare.StepZFS},
	"speed":   {prepare.StepZFS, prepare.StepFio},
	"upgrade": {prepare.StepZFS, prepare.StepReleased},
}

// Prepare makes what the named suites need, all suites when none is named. It is done
// before the lab runs, whose guests it would starve.
func Prepare(ctx context.Context, progress io.Writer, repo string, names []string) error {
	names, err := choose(filepath.Join(repo, "e2e"), names)
	if err != nil {
		return err
	}
	if needed := needs(names); len(needed) > 0 {
		_, err = prepare.Make(ctx, progress, needed)
	}
	return err
}

// ImageDisk returns the disk to boot from for the named suites, all when none is named.
// Emulated guests take minutes to import the released images, so they boot with them.
func ImageDisk(names []string) string {
	if len(names) == 0 || slices.Contains(needs(names), prepare.StepReleased) {
		return prepare.StepUpgradeDisk
	}
	return prepare.StepImageDisk
}

// needs are the steps of suites.
func needs(names []string) []string {
	var needed []string
	for _, name := range names {
		folder, _, _ := strings.Cut(name, "/")
		needed = append(needed, steps[folder]...)
	}
	slices.Sort(needed)
	return slices.Compact(needed)
}

// Prepared returns what the named suite needs, and makes what is missing.
func Prepared(t *testing.T, name string) prepare.Artifacts {
	t.Helper()
	made, err := prepare.Make(t.Context(), os.Stdout, needs([]string{name}))
	Must(t, err)
	return made
}
