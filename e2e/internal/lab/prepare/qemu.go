package prepare

import (
	"context"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// hostQEMU runs the lab's guests.
const hostQEMU = "/usr/bin/qemu-system-x86_64"

// qemuStep puts the host's QEMU into one folder with its accelerator, its libraries and their loader, so that a pod can run it.
func qemuStep() Step {
	return Step{
		Name: StepQEMU, Summary: "QEMU for pods", Needs: []string{StepPackages},
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("qemu 1").File("program", hostQEMU).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			files, err := hostLibraries(ctx, w, hostQEMU)
			if err != nil {
				return err
			}
			return copyPrograms(append(files, hostQEMU, filepath.Join("/", libraryDir, "qemu", "accel-tcg-x86_64.so")), dir)
		},
	}
}
