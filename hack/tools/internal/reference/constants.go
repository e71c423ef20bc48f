package reference

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// writeConditions lists each type of a condition with the reasons that are declared
// after it, up to the next type.
func writeConditions(tree *repo.Tree, b *bytes.Buffer) error {
	b.WriteString("\nA reason is *retryable* when it goes by itself, and *terminal* when somebody has to do something.\n")
	return eachFile(tree, "modules/api/v1alpha1", func(path string, f *ast.File) error {
		var rows [][]string
		for _, c := range constants(f) {
			if strings.HasPrefix(c.name, "Condition") {
				what := c.doc
				if what == "" {
					what = c.group
				}
				rows = append(rows, []string{"**" + c.value + "**", "", what})
			} else if strings.HasPrefix(c.name, "Reason") {
				rows = append(rows, []string{"", code(c.value), c.doc})
			}
		}
		if len(rows) == 0 {
			return nil
		}
		heading := kindIn(path, f)
		if heading == "" {
			return fmt.Errorf("%s has conditions and declares no kind, so it needs an entry in topics", path)
		}
		fmt.Fprintf(b, "\n## %s\n", heading)
		return table(b, []string{"condition", "reason", "what"}, rows)
	})
}

// Conditions lists the types and reasons of conditions, such as "reason HeartbeatExpired".
func Conditions(tree *repo.Tree) ([]string, error) {
	var all []string
	err := eachFile(tree, "modules/api/v1alpha1", func(_ string, f *ast.File) error {
		for _, c := range constants(f) {
			for _, prefix := range []string{"Condition", "Reason"} {
				if strings.HasPrefix(c.name, prefix) {
					all = append(all, strings.ToLower(prefix)+" "+c.value)
				}
			}
		}
		return nil
	})
	return all, err
}

// topics are the headings of the files that declare no kind.
var topics = map[string]string{
	"deletion": "Deleted objects", "migration": "Migrations", "security": "Authentication", "shared": "Shared volumes", "upkeep": "Verification of replicas",
	"nvmepartition_conditions": "NVMePartition", "verdict": "Diagnosis of a volume", "volumegroup": "Thin pools",
}

// kindIn is the kind that a file declares, or else its topic: kinds are in files that
// are called as they are.
func kindIn(path string, f *ast.File) string {
	name := strings.TrimSuffix(path[strings.LastIndex(path, "/")+1:], ".go")
	for _, d := range f.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok != token.TYPE {
			continue
		}
		for _, spec := range g.Specs {
			if t := spec.(*ast.TypeSpec).Name.Name; strings.ToLower(t)+"_types" == name {
				return t
			}
		}
	}
	return topics[name]
}
