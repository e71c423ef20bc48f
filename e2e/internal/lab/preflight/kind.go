package preflight

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

const (
	// kindMemory is for the node with its control plane, or for the compiler before it.
	kindMemory = 3 * GiB
	// engineDisk holds the node image and the images in the node.
	engineDisk    = 3 * GiB
	engineTimeout = 20 * time.Second
)

// Kind checks that a kind cluster can start.
func Kind(ctx context.Context) error {
	dir, err := cache.Dir()
	if err != nil {
		return err
	}
	needs := Needs{Disk: coldDisk, Memory: kindMemory}
	if exists(filepath.Join(dir, "base-images")) {
		needs.Disk = warmDisk
	}
	lacks := []error{Check(dir, needs), engineHasSpace(ctx)}
	if !exists("/dev/loop-control") {
		lacks = append(lacks, errors.New("there is no /dev/loop-control for the drive: run `modprobe loop`"))
	}
	if err := errors.Join(lacks...); err != nil {
		return fmt.Errorf("a kind cluster cannot start on this machine:\n%w", err)
	}
	return nil
}

// Docker checks that a Docker engine answers, and runs on this machine's kernel.
func Docker(ctx context.Context) error {
	_, err := engineDir(ctx)
	return err
}

func engineHasSpace(ctx context.Context) error {
	dir, err := engineDir(ctx)
	if err != nil {
		return err
	}
	host, err := read(os.DirFS("/"), dir)
	if err == nil && host.FreeDisk < engineDisk {
		err = fmt.Errorf("%s has %s free and %s are needed: free some space, for example with `docker image prune`", dir, gib(host.FreeDisk), gib(engineDisk))
	}
	return err
}

// engineDir returns the data directory of a Docker engine that kind can use.
func engineDir(ctx context.Context) (string, error) {
	if _, err := exec.LookPath("docker"); err != nil {
		return "", errors.New("docker is not in the PATH: install a Docker engine (on Debian: `apt-get install docker.io`), or run `make demo`, which needs none")
	}
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	// Some clients exit with 0 when no engine answers, so the output decides.
	var stderr strings.Builder
	info := exec.CommandContext(ctx, "docker", "info", "--format", "{{.KernelVersion}} {{.DockerRootDir}}")
	info.Stderr = &stderr
	out, _ := info.Output()
	kernel, dir, ok := strings.Cut(strings.TrimSpace(string(out)), " ")
	if !ok {
		reason := strings.Join(strings.Fields(stderr.String()), " ")
		return "", fmt.Errorf("no Docker engine answers (%s): start one (on Debian: `apt-get install docker.io`, `systemctl start docker`), or run `make demo`, which needs none", reason)
	}
	own, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		return "", fmt.Errorf("read this machine's kernel version: %w", err)
	}
	if own := strings.TrimSpace(string(own)); kernel != own {
		return "", fmt.Errorf("the Docker engine runs on kernel %s and this machine on %s, so the node would not see its loop devices: use an engine of this machine", kernel, own)
	}
	return dir, nil
}
