package prepare

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/guest"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// EnvAccelerator is the environment variable that names the accelerator, kvm or tcg,
// so that none is tried.
const EnvAccelerator = "DISTORT_ACCEL"

// acceleratorFile holds the name in the artifact of StepAccelerator.
const acceleratorFile = "name"

// acceleratorStep finds out whether a guest boots with KVM, once for each boot of the
// host. On some virtual machines /dev/kvm works and a guest's kernel never starts.
func acceleratorStep() Step {
	return Step{
		Name: StepAccelerator, Summary: "trying to boot a guest with KVM", Needs: []string{StepPackages, StepKernel, StepInitrd}, Keep: 3,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("accelerator 1").File("boot", "/proc/sys/kernel/random/boot_id").String("given", os.Getenv(EnvAccelerator)).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			accelerator := guest.Accelerator(os.Getenv(EnvAccelerator))
			switch accelerator {
			case guest.KVM, guest.Emulation:
			case "":
				accelerator = guest.KVM
				made := Artifacts{StepKernel: w.artifacts.get(StepKernel), StepInitrd: w.artifacts.get(StepInitrd)}
				if err := accelerator.Boots(ctx, GuestFiles(made), guest.KVMBootTime); err != nil {
					fmt.Fprintln(w.Run.Log, err)
					accelerator = guest.Emulation
				}
			default:
				return fmt.Errorf("%s=%q: must be %s or %s", EnvAccelerator, accelerator, guest.KVM, guest.Emulation)
			}
			if err := ctx.Err(); err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, acceleratorFile), []byte(accelerator), 0o644)
		},
	}
}

// Accelerator returns what StepAccelerator has found.
func Accelerator(made Artifacts) (guest.Accelerator, error) {
	name, err := os.ReadFile(filepath.Join(made[StepAccelerator], acceleratorFile))
	if err != nil {
		return "", fmt.Errorf("read the guests' accelerator: %w", err)
	}
	return guest.Accelerator(name), nil
}
