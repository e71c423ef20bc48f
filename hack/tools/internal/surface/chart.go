package surface

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// chartValues is the name of the root of the values.
const chartValues = "chart values"

// readChart reads the values from their schema and from values.yaml.
func readChart(_ context.Context, tree *repo.Tree, s Surface) error {
	dir := filepath.Join(tree.Root, "charts", "distort")
	root, err := readYAML[schema](filepath.Join(dir, "values.schema.json"))
	if err != nil {
		return err
	}
	if err := s.addSchema(chartValues, root, root.Definitions); err != nil {
		return err
	}
	defaults, err := readYAML[json.RawMessage](filepath.Join(dir, "values.yaml"))
	if err != nil {
		return err
	}
	s.addDefaults(chartValues, defaults)
	return nil
}

// addDefaults notes which values have defaults. A user need not set these, even where the
// schema requires them. What the defaults are is not compared, as they include the images'
// tags; only the names in lists, such as those of the StorageClasses.
func (s Surface) addDefaults(name string, value json.RawMessage) {
	var entries []struct{ Name string }
	if json.Unmarshal(value, &entries) == nil {
		for _, entry := range entries {
			if entry.Name != "" {
				s.add(Item{Name: name, Has: []string{"default entry " + entry.Name}})
			}
		}
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil {
		return
	}
	if item, there := s[name]; there {
		item.Requires = slices.DeleteFunc(item.Requires, func(field string) bool { return fields[field] != nil })
		s[name] = item
	}
	for field, below := range fields {
		s.add(Item{Name: name + "." + field, Has: []string{"default in values.yaml"}})
		s.addDefaults(name+"."+field, below)
	}
}
