package surface

import (
	"context"
	"maps"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/hack/tools/internal/reference"
	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// crd is what is compared of a CustomResourceDefinition.
type crd struct {
	Spec struct {
		Group, Scope string
		Names        struct {
			Kind, Plural           string
			ShortNames, Categories []string
		}
		Versions []struct {
			Name             string
			Served           bool
			Schema           struct{ OpenAPIV3Schema schema }
			Subresources     map[string]struct{}
			SelectableFields []struct{ JSONPath string }
		}
	}
}

// readKinds reads the kinds and their fields from the CRDs.
func readKinds(_ context.Context, tree *repo.Tree, s Surface) error {
	files, err := filepath.Glob(filepath.Join(tree.Root, "modules", "api", "config", "crd", "*.yaml"))
	if err != nil {
		return err
	}
	for _, file := range files {
		c, err := readYAML[crd](file)
		if err != nil {
			return err
		}
		for _, v := range c.Spec.Versions {
			if !v.Served {
				continue
			}
			names := c.Spec.Names
			kind := Item{Name: "kind " + v.Name + " " + names.Kind, Has: slices.Concat(
				[]string{"resource " + names.Plural + "." + c.Spec.Group, "scope " + c.Spec.Scope},
				prefixed("short name", names.ShortNames), prefixed("category", names.Categories),
				prefixed("subresource", slices.Collect(maps.Keys(v.Subresources))),
			)}
			for _, field := range v.SelectableFields {
				kind.Has = append(kind.Has, "selectable field "+field.JSONPath)
			}
			s.add(kind)
			if err := s.addSchema(kind.Name, v.Schema.OpenAPIV3Schema, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// readConditions reads the types and reasons of conditions from their constants.
func readConditions(_ context.Context, tree *repo.Tree, s Surface) error {
	names, err := reference.Conditions(tree)
	for _, name := range names {
		s.add(Item{Name: name})
	}
	return err
}

// prefixed puts a word before each name.
func prefixed(what string, names []string) []string {
	var all []string
	for _, name := range names {
		all = append(all, what+" "+name)
	}
	return all
}
