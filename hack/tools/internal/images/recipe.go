package images

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/hack/tools/internal/baselayer"
	"github.com/distort-io/distort/hack/tools/internal/spdklayer"
)

// Recipe describes the image of a module's program.
type Recipe struct {
	// Module is the folder below modules, and the image's key in the chart's values.
	Module string
	// User runs the program unless the pod names another.
	User string
	// Packages are the Debian packages whose tools the program runs.
	Packages []string
	// spdk is the layer with SPDK's target, if the image has one.
	spdk []byte
}

// spdkModule is the image that has SPDK's target and no program of ours.
const spdkModule = "spdk"

// WithSPDK adds the layer to the agent's image, for spdk.mode managed, and an image of its own, for external.
func WithSPDK(recipes []Recipe, layer []byte) []Recipe {
	recipes = slices.Concat(recipes, []Recipe{{Module: spdkModule, User: "0:0"}})
	for i, r := range recipes {
		if r.Module == "agent" || r.Module == spdkModule {
			recipes[i].Packages, recipes[i].spdk = slices.Concat(r.Packages, []string{spdklayer.Shell}), layer
		}
	}
	return recipes
}

// Recipes returns the recipes of all images.
func Recipes() []Recipe {
	return []Recipe{
		{Module: "manager", User: "65532:65532"},
		{Module: "agent", User: "0:0", Packages: []string{"dmsetup", "fdisk", "kmod", "lvm2", "thin-provisioning-tools", "util-linux", "zfsutils-linux"}},
		{Module: "csi", User: "0:0", Packages: []string{"cryptsetup-bin", "dmsetup", "e2fsprogs", "kmod", "mount", "nfs-kernel-server", "sqlite3", "util-linux", "xfsprogs"}},
	}
}

// Name is the name of the program and of its image.
func (r Recipe) Name() string { return "distort-" + r.Module }

func (r Recipe) compiled() bool { return r.Module != spdkModule }

func (r Recipe) programPath() string { return koProgramDir + "/" + r.Name() }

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
