package reference

import (
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strings"
)

// descTypes finds the types of metrics that are declared by NewDesc. Such a metric gets
// its type where it gets a value: MustNewConstMetric(desc, prometheus.CounterValue, …).
type descTypes struct {
	// variables maps a metric to the variable or field that holds its description.
	variables map[string]string
	// given maps the name of a variable to the types that it is used with.
	given map[string][]string
}

func (d descTypes) visit(n ast.Node) {
	switch n := n.(type) {
	case *ast.ValueSpec:
		for i, value := range n.Values {
			d.declare(n.Names[i], value)
		}
	case *ast.KeyValueExpr:
		d.declare(n.Key, n.Value)
	case *ast.CallExpr:
		if strings.HasSuffix(lastName(n.Fun), "NewConstMetric") && len(n.Args) > 1 {
			variable := lastName(n.Args[0])
			d.given[variable] = append(d.given[variable], strings.ToLower(strings.TrimSuffix(lastName(n.Args[1]), "Value")))
		}
	}
}

func (d descTypes) declare(variable, value ast.Expr) {
	if m, ok := metricOf(value); ok {
		d.variables[m.Name] = lastName(variable)
	}
}

// of is the type of a metric. One whose variable no call names is passed to a function,
// and has the type of the calls that name no metric's variable.
func (d descTypes) of(metric string) (string, error) {
	types := d.given[d.variables[metric]]
	if len(types) == 0 {
		declared := slices.Collect(maps.Values(d.variables))
		for variable, given := range d.given {
			if !slices.Contains(declared, variable) {
				types = append(types, given...)
			}
		}
	}
	if types = slices.Compact(slices.Sorted(slices.Values(types))); len(types) != 1 {
		return "", fmt.Errorf("metric %s: found the types %q, want one: name its variable in the call of MustNewConstMetric", metric, types)
	}
	return types[0], nil
}

// lastName is x of the expressions x and a.x.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
