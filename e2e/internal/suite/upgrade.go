package suite

import (
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
)

// Upgrade upgrades the lab's chart with the values that the given one has beside
// those of the lab; the zero Chart goes back to these. It returns when the controllers work.
func Upgrade(t *testing.T, l *lab.Lab, chart install.Chart) {
	t.Helper()
	Must(t, l.Install(t.Context(), chart))
	config, err := l.Config()
	Must(t, err)
	f, err := flow.New(config, l, install.Namespace)
	Must(t, err)
	Must(t, f.WaitLeaders(t.Context()))
}
