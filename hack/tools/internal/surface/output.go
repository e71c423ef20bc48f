package surface

import (
	"context"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// printers are the packages that print JSON, each with its program and the function that
// it passes the value to.
var printers = []struct{ dir, program, function string }{
	// The pattern also finds the package in releases that had it in another folder.
	{"modules/manager/internal/...kubectl", "kubectl-distort", "json"},
	{"modules/nvmeof/internal/ctl", "nvmeofctl", "Encode"},
}

// readOutput reads the fields of JSON output from the types of the values that are
// printed, and so includes the fields that only some objects have.
func readOutput(ctx context.Context, tree *repo.Tree, s Surface) error {
	config := packages.Config{Context: ctx, Dir: tree.Root, Mode: packages.NeedName | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo}
	for _, printer := range printers {
		loaded, err := packages.Load(&config, "./"+printer.dir)
		if err != nil {
			return err
		}
		for _, p := range loaded {
			if len(p.Errors) > 0 {
				return fmt.Errorf("%s: %w", printer.dir, p.Errors[0])
			}
			for _, file := range p.Syntax {
				command, printed := printedIn(file, printer.function, p.TypesInfo)
				if len(printed) > 0 && command == "" {
					return fmt.Errorf("%s prints JSON and declares no command", p.Fset.File(file.Pos()).Name())
				}
				for _, value := range printed {
					s.addPrinted("output "+printer.program+" "+command+" $", value, p.TypesInfo)
				}
			}
		}
	}
	return nil
}

// printedIn finds the first cobra command of a file, and the arguments of the calls of
// the function.
func printedIn(file *ast.File, function string, info *types.Info) (command string, printed []ast.Expr) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok && key.Name == "Use" && command == "" {
				command, _, _ = strings.Cut(text(n.Value, info), " ")
			}
		case *ast.CallExpr:
			if f, ok := n.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == function && len(n.Args) == 1 {
				printed = append(printed, n.Args[0])
			}
		}
		return true
	})
	return command, printed
}

// addPrinted adds the fields of a value. The keys of a map literal are fields too.
func (s Surface) addPrinted(name string, value ast.Expr, info *types.Info) {
	literal, isLiteral := value.(*ast.CompositeLit)
	if _, isMap := info.TypeOf(value).Underlying().(*types.Map); !isLiteral || !isMap {
		s.addJSON(name, info.TypeOf(value), nil)
		return
	}
	s.add(Item{Name: name, Types: []string{"object"}})
	for _, element := range literal.Elts {
		pair := element.(*ast.KeyValueExpr)
		field := name + "." + text(pair.Key, info)
		s.add(Item{Name: field, Has: []string{alwaysPresent}})
		s.addPrinted(field, pair.Value, info)
	}
}

// text is the value of a constant string; empty for other expressions.
func text(e ast.Expr, info *types.Info) string {
	if value := info.Types[e].Value; value != nil && value.Kind() == constant.String {
		return constant.StringVal(value)
	}
	return ""
}
