package prepare

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/debian"
)

// EnvKernel chooses the guests' version of Linux: a series such as 6.18, or "newest".
const EnvKernel = "DISTORT_KERNEL"

const (
	// defaultKernel is the series of kernelSuite. The release's own kernel lacks in-band authentication and TLS for NVMe-oF.
	defaultKernel = "6.12"
	kernelSuite   = release + "-backports"
	// newerKernelSuite has all later series.
	newerKernelSuite = "trixie-backports"
	newestKernel     = "newest"
)

var kernelSeries = regexp.MustCompile(`^\d+\.\d+$`)

// kernelChoice names the newest kernel of a series in a suite. Without a series it is the suite's newest.
type kernelChoice struct{ suite, series string }

func chosenKernel() (kernelChoice, error) {
	version := cmp.Or(strings.ToLower(strings.TrimSpace(os.Getenv(EnvKernel))), defaultKernel)
	switch {
	case version == "6.1":
		return kernelChoice{release, version}, nil
	case version == defaultKernel:
		return kernelChoice{kernelSuite, version}, nil
	case version == newestKernel:
		return kernelChoice{suite: newerKernelSuite}, nil
	case kernelSeries.MatchString(version):
		return kernelChoice{newerKernelSuite, version}, nil
	}
	return kernelChoice{}, fmt.Errorf("KERNEL %q: must be 6.1, %s, a series of %s such as 6.18, or %s", version, defaultKernel, newerKernelSuite, newestKernel)
}

// Names in the kernel's artifact.
const (
	kernelImage   = "vmlinuz"
	kernelRelease = "release"
	kernelTree    = "tree"
)

// kernelStep unpacks the guests' kernel; nothing is installed on the host.
func kernelStep() Step {
	return Step{
		Name: "kernel", Summary: "Debian's kernel and modules for the guests", Needs: []string{"packages"}, Lane: LaneDebian,
		Key: func(context.Context, *Workshop) (string, error) {
			choice, err := chosenKernel()
			if err != nil {
				return "", err
			}
			key := cache.NewKey("kernel 1").String("suite", choice.suite).String("prefix", "linux-image-"+choice.series+".")
			if choice.series == "" {
				// The newest kernel is looked up again each week.
				year, week := time.Now().UTC().ISOWeek()
				key.String("week", fmt.Sprintf("%d-%d", year, week))
			}
			return key.Sum()
		},
		Build: buildKernel,
	}
}

func buildKernel(ctx context.Context, w *Workshop, dir string) error {
	choice, err := chosenKernel()
	if err != nil {
		return err
	}
	private := filepath.Join(dir, "apt")
	defer os.RemoveAll(private)
	apt, err := aptOfSuite(ctx, w, private, choice.suite)
	if err != nil {
		return err
	}
	version, packages, err := kernelPackages(ctx, apt, choice)
	if err != nil {
		return err
	}
	tree := filepath.Join(dir, kernelTree)
	for _, name := range packages {
		file, err := apt.Download(ctx, name, choice.suite)
		if err != nil {
			return err
		}
		if err := debian.Unpack(ctx, w.Run, file, tree); err != nil {
			return err
		}
	}
	if err := linkKernel(dir, version); err != nil {
		return err
	}
	if err := w.Run.Run(ctx, "depmod", "-b", tree, version); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, kernelRelease), []byte(version), 0o644)
}

// kernelPackages returns the release of the chosen kernel, and its packages. Newer kernels
// come in several, on which the package of the image depends.
func kernelPackages(ctx context.Context, apt *debian.Apt, choice kernelChoice) (version string, packages []string, err error) {
	names, err := apt.Names(ctx, "linux-image-")
	if err != nil {
		return "", nil, err
	}
	releases := debian.KernelReleases(names, choice.series)
	if len(releases) == 0 {
		return "", nil, fmt.Errorf("KERNEL %q: %s has no such series, only %v", choice.series, choice.suite, debian.KernelReleases(names, ""))
	}
	version = releases[0]
	image := "linux-image-" + version
	depends, err := apt.Depends(ctx, image, choice.suite)
	if err != nil {
		return "", nil, err
	}
	packages = []string{image}
	for _, name := range depends {
		// The mirror keeps linux-base only for recent releases. An image that has its own modules does not need it.
		if name == "linux-modules-"+version {
			packages = append(packages, name, "linux-binary-"+version, "linux-base-"+version)
		}
	}
	return version, packages, nil
}

// linkKernel gives the image and the modules of every kernel the same paths in the artifact.
func linkKernel(dir, version string) error {
	lib := filepath.Join(dir, kernelTree, "lib")
	if _, err := os.Stat(lib); os.IsNotExist(err) {
		if err := os.Symlink("usr/lib", lib); err != nil {
			return err
		}
	}
	for _, image := range []string{
		filepath.Join(kernelTree, "boot", "vmlinuz-"+version),
		filepath.Join(kernelTree, "lib", "modules", version, "vmlinuz"),
	} {
		if _, err := os.Stat(filepath.Join(dir, image)); err == nil {
			return os.Symlink(image, filepath.Join(dir, kernelImage))
		}
	}
	return fmt.Errorf("the packages of Linux %s have no vmlinuz", version)
}
