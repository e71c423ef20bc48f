package prepare

import (
	"context"
	_ "embed"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

//go:embed counter/counter.c
var counterSource string

// CounterPlugin is the file in the artifact of StepCounter.
const CounterPlugin = "counter.so"

// counterStep builds the plugin with which the emulator counts a guest's instructions.
func counterStep() Step {
	return Step{
		Name: StepCounter, Summary: "counter of the guests' instructions", Needs: []string{"compiler"},
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("counter 1").String("source", counterSource).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			source := filepath.Join(dir, "counter.c")
			if err := os.WriteFile(source, []byte(counterSource), 0o644); err != nil {
				return err
			}
			return w.Run.Run(ctx, "gcc-12", "-Wall", "-Werror", "-O2", "-shared", "-fPIC", "-o", filepath.Join(dir, CounterPlugin), source)
		},
	}
}
