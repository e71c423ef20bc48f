package docs

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/repo/pages"
)

// Without the flag, an upgrade drops the values that other pages have set. With --reuse-values, it keeps old defaults.
func TestAllPagesUpgradeTheChartInOneWay(t *testing.T) {
	const flag = "--reset-then-reuse-values"
	root, err := repo.Root()
	if err != nil {
		t.Fatal(err)
	}
	all, err := pages.All(root, "docs")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"README.md", "charts/distort/README.md"} {
		page, err := pages.Read(root, file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page)
	}
	upgrades := 0
	for _, page := range all {
		for _, block := range slices.Concat(page.Blocks, page.Spans) {
			for line := range strings.Lines(strings.ReplaceAll(block.Text, "\\\n", " ")) {
				if !strings.Contains(line, "helm upgrade") || !strings.Contains(line, "charts/distort") {
					continue
				}
				upgrades++
				words := strings.Fields(line)
				if !slices.Contains(words, flag) || slices.Contains(words, "--reuse-values") || slices.Contains(words, "--reset-values") {
					t.Errorf("%s: %q must keep the values with %s alone", block.Position(), strings.TrimSpace(line), flag)
				}
			}
		}
	}
	if upgrades == 0 {
		t.Error("no page upgrades the chart")
	}
}
