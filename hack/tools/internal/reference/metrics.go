package reference

import (
	"bytes"
	"fmt"
	"go/ast"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// metricPrefix is what the names of our metrics begin with.
const metricPrefix = "distort_"

// Metric is a metric as the code declares it.
type Metric struct {
	Name, Type, Help string
	Labels           []string
}

// described is the Type of a NewDesc until the call that gives it a value is found.
const described = "desc"

// writeMetrics lists the metrics of each program.
func writeMetrics(tree *repo.Tree, b *bytes.Buffer) error {
	for _, program := range []string{"manager", "agent", "csi"} {
		metrics, err := Metrics(tree, "modules/"+program)
		if err != nil {
			return err
		}
		fmt.Fprintf(b, "\n## distort-%s\n", program)
		var rows [][]string
		for _, m := range metrics {
			rows = append(rows, []string{code(m.Name), m.Type, strings.Join(m.Labels, ", "), m.Help})
		}
		slices.SortFunc(rows, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
		if err := table(b, []string{"metric", "type", "labels", "what"}, rows); err != nil {
			return fmt.Errorf("%s: %w", program, err)
		}
	}
	return nil
}

// Metrics finds the metrics of a module by the calls of the Prometheus library that
// create them.
func Metrics(tree *repo.Tree, dir string) ([]Metric, error) {
	var metrics []Metric
	types := descTypes{variables: map[string]string{}, given: map[string][]string{}}
	err := eachFile(tree, dir, func(_ string, f *ast.File) error {
		ast.Inspect(f, func(n ast.Node) bool {
			types.visit(n)
			if m, ok := metricOf(n); ok {
				metrics = append(metrics, m)
			}
			return true
		})
		return nil
	})
	if err != nil {
		return nil, err
	}
	for i, m := range metrics {
		if m.Type == described {
			if metrics[i].Type, err = types.of(m.Name); err != nil {
				return nil, err
			}
		}
	}
	return metrics, nil
}

// metricOf reads a call like NewCounterVec(CounterOpts{Name:, Help:}, []string{…}) or
// NewDesc(name, help, []string{…}, nil).
func metricOf(n ast.Node) (Metric, bool) {
	call, isCall := n.(*ast.CallExpr)
	if !isCall {
		return Metric{}, false
	}
	f, isSelector := call.Fun.(*ast.SelectorExpr)
	if !isSelector || !strings.HasPrefix(f.Sel.Name, "New") || len(call.Args) == 0 {
		return Metric{}, false
	}
	var name, help string
	var labels []string
	if opts, isLiteral := call.Args[0].(*ast.CompositeLit); isLiteral {
		for _, e := range opts.Elts {
			pair, isPair := e.(*ast.KeyValueExpr)
			if !isPair {
				continue
			}
			switch key, isName := pair.Key.(*ast.Ident); {
			case !isName:
			case key.Name == "Name":
				name, _ = text(pair.Value)
			case key.Name == "Help":
				help, _ = text(pair.Value)
			}
		}
	} else if name, _ = text(call.Args[0]); len(call.Args) > 1 {
		help, _ = text(call.Args[1])
	}
	if !strings.HasPrefix(name, metricPrefix) {
		return Metric{}, false
	}
	for _, a := range call.Args[1:] {
		if list, isLiteral := a.(*ast.CompositeLit); isLiteral {
			for _, e := range list.Elts {
				if label, isText := text(e); isText {
					labels = append(labels, label)
				}
			}
		}
	}
	kind := strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(f.Sel.Name, "New"), "Vec"))
	return Metric{Name: name, Type: strings.TrimSuffix(kind, "func"), Help: help, Labels: labels}, true
}
