package reference

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// parameterTable is the file by which the CSI driver reads a StorageClass.
const parameterTable = "modules/csi/internal/request/parameter/table.yaml"

const aboutParameters = `
Names and enumerated values may be written in any letter case, with or without hyphens and underscores;
blanks around them are ignored. A boolean is true, yes, on, 1 or enabled, or false, no, off, 0 or disabled.
A size is in bytes or has a suffix: 16k, 16K, 16Ki and 16KB are all 16384. Seconds are a number or a duration such as 10m.
Write the filesystem's key as shown here: external-provisioner reads it too.

An unknown parameter is refused, with the name of the nearest known one, and so are two spellings whose values differ.
One refusal names all faults of a class, and our equivalents for the parameters of Mayastor, Longhorn and LINSTOR.
The claim's events show the refusal, also when the class binds late.
`

// writeParameters lists what a StorageClass can say.
func writeParameters(tree *repo.Tree, b *bytes.Buffer) error {
	raw, err := os.ReadFile(filepath.Join(tree.Root, filepath.FromSlash(parameterTable)))
	if err != nil {
		return err
	}
	var parameters []struct {
		Name, Type, Text  string
		Aliases, Backends []string
		Values            [][]string
		Mutable           bool
	}
	if err := yaml.UnmarshalStrict(raw, &parameters); err != nil {
		return err
	}
	var rows [][]string
	for _, p := range parameters {
		values := p.Type
		if p.Type == "enum" {
			var groups []string
			for _, g := range p.Values {
				groups = append(groups, withSynonyms(g[0], g[1:]))
			}
			values = strings.Join(groups, ", ")
		}
		if p.Mutable {
			p.Text += " A VolumeAttributesClass can change it."
		}
		rows = append(rows, []string{withSynonyms(p.Name, p.Aliases), values, cmp.Or(strings.Join(p.Backends, ", "), "all"), p.Text})
	}
	b.WriteString(aboutParameters)
	return table(b, []string{"parameter", "value", "backends", "what"}, rows)
}

func withSynonyms(name string, synonyms []string) string {
	if len(synonyms) == 0 {
		return code(name)
	}
	return code(name) + " (or `" + strings.Join(synonyms, "`, `") + "`)"
}
