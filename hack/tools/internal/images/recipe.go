package images

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
)

// Recipe describes the image of a module's program.
type Recipe struct {
	// Module is the folder below modules, and the image's key in the chart's values.
	Module string
	// User runs the program unless the pod names another.
	User string
	// Packages are the Debian packages whose tools the program runs.
	Packages []string
}

// Recipes returns the recipes of all images.
func Recipes() []Recipe {
	return []Recipe{
		{Module: "manager", User: "65532:65532"},
		{Module: "agent", User: "0:0", Packages: []string{"dmsetup", "fdisk", "kmod", "lvm2", "thin-provisioning-tools", "util-linux", "zfsutils-linux"}},
		{Module: "csi", User: "0:0", Packages: []string{"e2fsprogs", "kmod", "mount", "util-linux", "xfsprogs"}},
	}
}

// Name is the name of the program and of its image.
func (r Recipe) Name() string { return "distort-" + r.Module }

func (r Recipe) entrypoint() string { return "/usr/bin/" + r.Name() }

func (r Recipe) base() baselayer.Base { return baselayer.Base{Name: r.Name(), Packages: r.Packages} }

// SelectRecipes returns the recipes of the modules, or all when none is named.
func SelectRecipes(modules []string) ([]Recipe, error) {
	all := Recipes()
	for _, module := range modules {
		if !slices.ContainsFunc(all, func(r Recipe) bool { return r.Module == module }) {
			return nil, fmt.Errorf("module %q has no image: must be manager, agent or csi", module)
		}
	}
	return slices.DeleteFunc(all, func(r Recipe) bool { return len(modules) > 0 && !slices.Contains(modules, r.Module) }), nil
}
