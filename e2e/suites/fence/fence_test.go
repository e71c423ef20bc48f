// Package fence runs the cases of package fencing on the kernel's target.
package fence

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite/fencing"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestFencing(t *testing.T) { world.ForEachBackend(t, "e2e-fence", fencing.Scenarios...) }
