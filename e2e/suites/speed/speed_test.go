// Package speed measures in the fast lab what needs a kernel, and writes docs/performance-data.md
// (make bench-data). Each test replaces its own sections of that page.
package speed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	// name is that of the namespace, and of class, claim and pod where there is one of each.
	name                      = "e2e-speed"
	storageNode, consumerNode = world.Storage, "consumer-2"
)

// bench is a lab whose emulators count instructions.
type bench struct {
	*world.World
	// storage and consumer are the nodes that are measured.
	storage, consumer string
}

func open(t *testing.T) bench {
	if os.Getenv("DISTORT_MEASURE") == "" {
		t.Skip("`make bench-data` measures")
	}
	return bench{world.Open(t, name), storageNode, consumerNode}
}

// in returns the same bench for a subtest.
func (w bench) in(t *testing.T) bench {
	w.World = w.For(t)
	return w
}

func (w bench) path(dir, file string) string {
	root, err := repo.Root()
	w.Must(err)
	return filepath.Join(root, dir, file)
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func seconds(values []float64) string { return fmt.Sprintf("%.2f s", median(values)) }

func spread(values []float64) string {
	return fmt.Sprintf("%.2f, %.2f", slices.Min(values), slices.Max(values))
}
