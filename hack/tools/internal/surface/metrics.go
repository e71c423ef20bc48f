package surface

import (
	"context"
	"path"

	"github.com/distort-io/distort/hack/tools/internal/reference"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// readMetrics reads the metrics of each module from the calls that declare them.
func readMetrics(_ context.Context, tree *repo.Tree, s Surface) error {
	for _, module := range tree.Modules {
		metrics, err := reference.Metrics(tree, module.Dir)
		if err != nil {
			return err
		}
		for _, m := range metrics {
			s.add(Item{Name: "metric " + path.Base(module.Dir) + " " + m.Name, Types: []string{m.Type}, Has: prefixed("label", m.Labels)})
		}
	}
	return nil
}
