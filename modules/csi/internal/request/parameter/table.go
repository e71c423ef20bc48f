// Package parameter declares the parameters of a StorageClass, and brings their ordinary
// spellings to one. Ranges and combinations are the business of package request.
package parameter

import (
	_ "embed"
	"slices"

	"sigs.k8s.io/yaml"
)

// Parameter is a row of the table.
type Parameter struct {
	Name string `json:"name"`
	// Aliases are other names. Letter case, hyphens and underscores need none.
	Aliases []string `json:"aliases"`
	Type    Type     `json:"type"`
	// Values are groups of words that mean the same; the first of each is canonical.
	Values [][]string `json:"values"`
	// Backends that have the parameter; empty means all.
	Backends []string `json:"backends"`
	// Mutable parameters can change through a VolumeAttributesClass.
	Mutable bool `json:"mutable"`
	// Text is what the reference says.
	Text string `json:"text"`
}

//go:embed table.yaml
var source []byte

var table = func() []Parameter {
	var rows []Parameter
	if err := yaml.UnmarshalStrict(source, &rows); err != nil {
		panic("table.yaml: " + err.Error())
	}
	return rows
}()

// All returns the table.
func All() []Parameter { return slices.Clone(table) }

// Names lists the canonical names of the parameters that keep selects, sorted.
func Names(keep func(Parameter) bool) []string {
	var names []string
	for _, p := range table {
		if keep(p) {
			names = append(names, p.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Find returns the parameter that a key means, however it is spelt.
func Find(key string) (Parameter, bool) {
	i := slices.IndexFunc(table, func(p Parameter) bool { return same(p.Name, key) || among(p.Aliases, key) })
	if i < 0 {
		return Parameter{}, false
	}
	return table[i], true
}

// Serves reports whether volumes of a backend have the parameter.
func (p Parameter) Serves(backend string) bool {
	return len(p.Backends) == 0 || slices.Contains(p.Backends, backend)
}
