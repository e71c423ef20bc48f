// Package safety holds the product to its promises about data on the real kernel: one writer,
// no lost volume, and nothing of one tenant where another can see it or the host acts on it.
package safety

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	namespace = "e2e-safety"
	storage   = "storage"
	patience  = world.Patience
)

var nodeA, nodeB = layout.Consumers()[0], layout.Consumers()[1]

// safety is the lab with the steps of this suite.
type safety struct{ *world.World }

func open(t *testing.T) safety { return safety{world.Open(t, namespace)} }
