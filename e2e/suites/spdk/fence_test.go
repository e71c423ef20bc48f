package spdk

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/fencing"
)

func TestFencing(t *testing.T) {
	w := open(t, external...)
	w.Play(suite.SPDK, fencing.Scenarios...)
	w.StopSPDK()
}
