package preflight

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

const (
	// coldDisk holds artifacts, Go's caches and a running lab; warmDisk only the last.
	coldDisk, warmDisk = 12 * GiB, 4 * GiB
	// controlPlaneMemory is what the programs beside the guests take.
	controlPlaneMemory = 3 * GiB / 2
)

// Lab checks that a lab with these guests can start.
func Lab(guests []layout.Node) error {
	dir, err := cache.Dir()
	if err != nil {
		return err
	}
	labDir, err := cache.LabDir()
	if err != nil {
		return err
	}
	needs := Needs{Disk: coldDisk}
	if exists(filepath.Join(dir, "root-disk")) {
		needs.Disk = warmDisk
	}
	// A lab that is up gives its memory back before the next one starts.
	if !exists(filepath.Join(labDir, "guests")) {
		needs.Memory = controlPlaneMemory
		for _, guest := range guests {
			needs.Memory += int64(guest.MemoryMiB) << 20
		}
	}
	lacks := []error{Check(dir, needs)}
	if runtime.GOARCH != "amd64" {
		lacks = append(lacks, fmt.Errorf("this machine is %s, and the guests run the host's packages as amd64: use an amd64 machine", runtime.GOARCH))
	}
	if !exists("/dev/net/tun") {
		lacks = append(lacks, errors.New("there is no /dev/net/tun for the guests' network: run `modprobe tun`, or start the container with --privileged"))
	}
	if err := errors.Join(lacks...); err != nil {
		return fmt.Errorf("the lab cannot start on this machine:\n%w", err)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
