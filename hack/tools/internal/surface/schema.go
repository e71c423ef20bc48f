package surface

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// schema is what is compared of a JSON schema, that of a CRD or of the chart's values.
type schema struct {
	Ref         string            `json:"$ref"`
	Type        string            `json:"type"`
	Format      string            `json:"format"`
	Enum        []json.RawMessage `json:"enum"`
	Const       json.RawMessage   `json:"const"`
	Default     json.RawMessage   `json:"default"`
	Required    []string          `json:"required"`
	AnyOf       []schema          `json:"anyOf"`
	Items       *schema           `json:"items"`
	Properties  map[string]schema `json:"properties"`
	Patterns    map[string]schema `json:"patternProperties"`
	Additional  additional        `json:"additionalProperties"`
	Definitions map[string]schema `json:"definitions"`
}

// additional is the schema of the values of a map; nil where a schema has true or false.
type additional struct{ schema *schema }

// UnmarshalJSON implements json.Unmarshaler.
func (a *additional) UnmarshalJSON(raw []byte) error {
	if raw[0] != '{' {
		return nil
	}
	return json.Unmarshal(raw, &a.schema)
}

// addSchema adds an item for a schema and for everything below it.
func (s Surface) addSchema(name string, node schema, definitions map[string]schema) error {
	if node.Ref != "" {
		target, defined := definitions[strings.TrimPrefix(node.Ref, "#/definitions/")]
		if !defined {
			return fmt.Errorf("%s: $ref %q is not defined", name, node.Ref)
		}
		return s.addSchema(name, target, definitions)
	}
	s.add(node.item(name))
	for _, alternative := range node.AnyOf {
		// The other alternatives accept further values: this one's are no limit.
		alternative.Enum = nil
		if err := s.addSchema(name, alternative, definitions); err != nil {
			return err
		}
	}
	below := map[string]schema{}
	for _, fields := range []map[string]schema{node.Properties, node.Patterns} {
		for field, child := range fields {
			below["."+field] = child
		}
	}
	if node.Items != nil {
		below["[]"] = *node.Items
	}
	if node.Additional.schema != nil {
		below[".*"] = *node.Additional.schema
	}
	for _, step := range slices.Sorted(maps.Keys(below)) {
		if err := s.addSchema(name+step, below[step], definitions); err != nil {
			return err
		}
	}
	return nil
}

func (node schema) item(name string) Item {
	item := Item{Name: name}
	if node.Type != "" {
		item.Types = []string{strings.TrimSpace(node.Type + " " + node.Format)}
	}
	for _, value := range node.Enum {
		item.Values = append(item.Values, string(value))
	}
	if node.Const != nil {
		item.Has = append(item.Has, "value "+string(node.Const))
	}
	if node.Default != nil {
		item.Has = append(item.Has, "default "+string(node.Default))
	}
	for _, field := range node.Required {
		if node.Properties[field].Default == nil {
			item.Requires = append(item.Requires, field)
		}
	}
	return item
}

// readYAML reads a file of YAML or JSON.
func readYAML[T any](name string) (T, error) {
	var into T
	raw, err := os.ReadFile(name)
	if err != nil {
		return into, err
	}
	if err := yaml.Unmarshal(raw, &into); err != nil {
		return into, fmt.Errorf("%s: %w", name, err)
	}
	return into, nil
}
