// Package surface lists what users' programs can rely on besides the Go API: fields and
// reasons of the kinds, flags, parameters, metrics, chart values and JSON output. It
// compares two such lists, and keeps one in a file.
package surface

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// Item is one thing that can be relied on.
type Item struct {
	// Name says what it is and where, such as "flag distort-agent --tcp-port".
	Name string `json:"name"`
	// Types that it can have; any when there are none. Types may be added.
	Types []string `json:"types,omitempty"`
	// Values that are accepted; any when there are none. Values may be added.
	Values []string `json:"values,omitempty"`
	// Has lists further properties, such as "label node". Properties may be added.
	Has []string `json:"has,omitempty"`
	// Requires lists the fields that a user has to set. None may be added.
	Requires []string `json:"requires,omitempty"`
}

// Surface is the items of a tree, by name.
type Surface map[string]Item

// add adds an item, or joins it with the one of the same name.
func (s Surface) add(item Item) {
	old := s[item.Name]
	join := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	s[item.Name] = Item{item.Name, join(old.Types, item.Types), join(old.Values, item.Values), join(old.Has, item.Has), join(old.Requires, item.Requires)}
}

// reader finds one kind of items.
type reader func(context.Context, *repo.Tree, Surface) error

var readers = map[string]reader{
	"kinds": readKinds, "conditions": readConditions, "flags": readFlags, "parameters": readParameters,
	"metrics": readMetrics, "chart values": readChart, "JSON output": readOutput,
}

// Read finds the surface of a tree. It builds the programs.
func Read(ctx context.Context, tree *repo.Tree) (Surface, error) {
	all := Surface{}
	for _, what := range slices.Sorted(maps.Keys(readers)) {
		before := len(all)
		if err := readers[what](ctx, tree, all); err != nil {
			return nil, fmt.Errorf("read the %s: %w", what, err)
		}
		if len(all) == before {
			return nil, fmt.Errorf("read the %s: found none in %s", what, tree.Root)
		}
	}
	return all, nil
}

// output runs a program in the tree's root and returns all that it printed.
func output(ctx context.Context, tree *repo.Tree, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = tree.Root
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", program, strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

// build compiles programs into a file or folder. Without debug information they link faster.
func build(ctx context.Context, tree *repo.Tree, into string, args ...string) error {
	_, err := output(ctx, tree, "go", append([]string{"build", "-buildvcs=false", "-ldflags=-s -w", "-o", into}, args...)...)
	return err
}
