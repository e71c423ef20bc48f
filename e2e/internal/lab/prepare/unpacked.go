package prepare

import (
	"context"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/debian"
)

// containerdPrograms fill the guests' image store on the host.
var containerdPrograms = []string{"containerd", "containerd-shim-runc-v2", "ctr"}

// unpackedStep takes programs out of a Debian package. Installing it would start its
// service on the host.
func unpackedStep(name, debianPackage string, programs ...string) Step {
	return Step{
		Name: name, Summary: "Debian's " + name, Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("unpacked 1").String("release", release).String("package", debianPackage).Strings("programs", programs).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			work := filepath.Join(dir, "work")
			defer os.RemoveAll(work)
			if err := unpack(ctx, w, work, work, debianPackage); err != nil {
				return err
			}
			for _, program := range programs {
				if err := copyFile(filepath.Join(work, "usr", "bin", program), filepath.Join(dir, program), 0o755); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// unpack downloads packages of the release in the folder work, and unpacks them into dir.
func unpack(ctx context.Context, w *Workshop, work, dir string, packages ...string) error {
	sources, err := releaseSources()
	if err != nil {
		return err
	}
	apt, err := debian.NewApt(ctx, w.Run, work, sources)
	if err != nil {
		return err
	}
	for _, name := range packages {
		file, err := apt.Download(ctx, name, release)
		if err != nil {
			return err
		}
		if err := debian.Unpack(ctx, w.Run, file, dir); err != nil {
			return err
		}
	}
	return nil
}
