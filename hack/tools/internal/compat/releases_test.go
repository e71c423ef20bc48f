package compat

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/mod/semver"

	"github.com/distort-io/distort/hack/tools/internal/git/gittest"
	trains "github.com/distort-io/distort/hack/tools/internal/release"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

func TestListAndDocumentAgree(t *testing.T) {
	entry := func(digit string, format int) string {
		return fmt.Sprintf("- {version: v0.0.%d, commit: %s, format: %d}\n", digit[0], strings.Repeat(digit, 40), format)
	}
	const one, two = "Format version 1: aaaaaaa\n", "Format version 2: ccccccc\n"
	for name, c := range map[string]struct{ list, document, refused string }{
		"the first release of each format": {entry("a", 1) + entry("b", 1) + entry("c", 2), one + two, ""},
		"a format that is not documented":  {entry("a", 1) + entry("c", 2), one, "2:ccccccc"},
		"a format that is not listed":      {entry("a", 1), one + two, "2:ccccccc"},
		"another commit":                   {entry("b", 1), one, "1:bbbbbbb"},
		"a format that is skipped":         {entry("a", 1) + entry("c", 3), one, "has format 3"},
		"no format":                        {entry("a", 0), one, "has format 0"},
		"an abbreviated hash":              {"- {commit: aaaaaaa, format: 1}", one, "want the full hash"},
		"a version twice":                  {entry("a", 1) + entry("a", 1), one, "higher than those before"},
		"no version":                       {"- {commit: " + strings.Repeat("a", 40) + ", format: 1}", one, `has version ""`},
		"no release":                       {"", "", "lists no release"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			gittest.Write(t, dir, listFile, c.list)
			gittest.Write(t, dir, documentFile, c.document)
			_, err := releases(&repo.Tree{Root: dir})
			if (err == nil) != (c.refused == "") || (err != nil && !strings.Contains(err.Error(), c.refused)) {
				t.Errorf("error %v, want %q", err, c.refused)
			}
		})
	}
}

// A release need not have a tag, so nothing else keeps the next one from having the same number.
func TestTheChartIsNewerThanEveryRelease(t *testing.T) {
	tree, err := repo.Open("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	all, unlisted := releases(tree)
	chart, err := trains.Find(tree, "charts/distort")
	if unlisted != nil || err != nil {
		t.Fatal(unlisted, err)
	}
	if last := all[len(all)-1]; semver.Compare(chart.Version, last.Version) <= 0 {
		t.Errorf("versions.yaml: the chart is %s, and commit %s was released as %s: bump it", chart.Version, last.short(), last.Version)
	}
}
