// Package safety holds the product to its promises about data on the real kernel: a node that
// was fenced writes nothing old, a detach loses no write, and deleting objects deletes no data.
package safety

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	namespace = "e2e-safety"
	storage   = "storage"
)

var nodeA, nodeB = layout.Consumers()[0], layout.Consumers()[1]

// safety is the lab with the steps of this suite.
type safety struct{ *world.World }

func open(t *testing.T) safety { return safety{world.Open(t, namespace)} }
