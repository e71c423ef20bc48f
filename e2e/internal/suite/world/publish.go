package world

import (
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/repo"
)

// Publish logs a section of docs/performance-data.md, and writes it there. The section's first line is its heading.
func (w *World) Publish(section string) {
	w.T.Helper()
	w.T.Log(section)
	root, err := repo.Root()
	w.Must(err)
	w.Must(figures.WriteSection(filepath.Join(root, "docs", "performance-data.md"), section))
}
