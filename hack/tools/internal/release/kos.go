package release

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/distort-io/distort/hack/tools/internal/images"
)

// basePlaceholder is what hack/publish replaces by the reference of the version's base.
const basePlaceholder = "BASE_IMAGE"

// checkKos compares the images that goreleaser publishes with the recipes of make images.
func (f facts) checkKos(say func(string, ...any)) {
	unmatched := slices.Clone(f.config.Kos)
	for _, recipe := range images.Recipes() {
		i := slices.IndexFunc(unmatched, func(k ko) bool { return k["id"] == recipe.Name() })
		if i < 0 {
			say("%s: kos has no image %s", configFile, recipe.Name())
			continue
		}
		unmatched[i].check(recipe, say)
		unmatched = slices.Delete(unmatched, i, i+1)
	}
	for _, k := range unmatched {
		say("%s: image %v has no recipe in hack/tools/internal/images, or is listed twice", configFile, k["id"])
	}
}

func (k ko) check(recipe images.Recipe, say func(string, ...any)) {
	want := koOf(recipe)
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if asJSON(k[key]) != asJSON(want[key]) {
			say("%s: image %s: %s is %s, want %s", configFile, recipe.Name(), key, asJSON(k[key]), asJSON(want[key]))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(k)) {
		if _, known := want[key]; !known {
			say("%s: image %s sets %s, which make images does not: the lab would test another image", configFile, recipe.Name(), key)
		}
	}
}

// koOf returns the entry that publishes the recipe's image.
func koOf(recipe images.Recipe) ko {
	var platforms []string
	for _, arch := range architectures {
		platforms = append(platforms, "linux/"+arch)
	}
	return ko{
		"id":                recipe.Name(),
		"build":             recipe.Name(),
		"base_image":        basePlaceholder,
		"base_import_paths": true,
		"platforms":         platforms,
		"tags":              []string{"{{ .Tag }}"},
		"sbom":              "none",
		"disable":           other(recipe.Module),
	}
}

// asJSON returns a setting in a form that does not depend on its Go type.
func asJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprint(value)
	}
	return string(text)
}
