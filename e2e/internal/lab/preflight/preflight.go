// Package preflight checks that this machine can run a cluster before anything is
// compiled or downloaded. It imports next to nothing, so that cmd/preflight answers in
// the first seconds of a cold build.
package preflight

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// GiB is the unit that needs are stated in.
const GiB = 1 << 30

// Host is what a machine has.
type Host struct {
	// User is the effective user id.
	User int
	// Dir is the directory whose filesystem has FreeDisk bytes.
	Dir      string
	FreeDisk int64
	// FreeMemory is in bytes, within the limit of the process's control group.
	FreeMemory int64
}

// Needs is what a cluster takes, in bytes. Every cluster needs root.
type Needs struct {
	Disk, Memory int64
}

// Check returns an error that names everything this machine lacks, and what to do.
// The disk is that of dir, which need not exist yet.
func Check(dir string, needs Needs) error {
	host, err := read(os.DirFS("/"), dir)
	if err != nil {
		return fmt.Errorf("check this machine: %w", err)
	}
	return host.Has(needs)
}

// Has returns an error for each need that the host does not meet.
func (h Host) Has(needs Needs) error {
	var lacks []error
	if h.User != 0 {
		lacks = append(lacks, fmt.Errorf("this is user %d, and only root can install packages and create network namespaces: run it again with `sudo -E env PATH=\"$PATH\"`", h.User))
	}
	if h.FreeDisk < needs.Disk {
		lacks = append(lacks, fmt.Errorf("%s has %s free and %s are needed: free some space, or set DISTORT_CACHE to a directory on a larger disk", h.Dir, gib(h.FreeDisk), gib(needs.Disk)))
	}
	if h.FreeMemory < needs.Memory {
		lacks = append(lacks, fmt.Errorf("%s of memory are available and %s are needed: stop other programs, or use a larger machine", gib(h.FreeMemory), gib(needs.Memory)))
	}
	return errors.Join(lacks...)
}

func gib(bytes int64) string { return fmt.Sprintf("%.1f GiB", float64(bytes)/GiB) }

func read(root fs.FS, dir string) (Host, error) {
	host := Host{User: os.Geteuid(), Dir: dir}
	var stat syscall.Statfs_t
	for at := dir; ; at = filepath.Dir(at) {
		err := syscall.Statfs(at, &stat)
		if err == nil {
			break
		}
		if at == filepath.Dir(at) {
			return host, fmt.Errorf("free space of %s: %w", dir, err)
		}
	}
	host.FreeDisk = int64(stat.Bavail) * stat.Bsize
	var err error
	host.FreeMemory, err = freeMemory(root)
	return host, err
}

// freeMemory is what the kernel calls available, or a container's limit if that is less.
func freeMemory(root fs.FS) (int64, error) {
	text, err := fs.ReadFile(root, "proc/meminfo")
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), "MemAvailable:")
	var kib int64
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		return 0, fmt.Errorf("read MemAvailable of /proc/meminfo: %w", err)
	}
	// The file is missing outside a container, and says "max" where there is no limit.
	if text, err := fs.ReadFile(root, "sys/fs/cgroup/memory.max"); err == nil {
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil {
			return min(limit, kib<<10), nil
		}
	}
	return kib << 10, nil
}
