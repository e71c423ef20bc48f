// Package cgroup limits the I/O of processes to a block device, by io.max of cgroup v2.
package cgroup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Sys is where the node's sysfs is, with its cgroups and its debugfs below.
type Sys string

// Limit sets the limits in each cgroup right below the root. One of those has all pods below it, whatever kubelet's cgroup driver
// and cgroupRoot are, so the pods share the limits, and have them from their start. The kernel forgets them with the device.
func (s Sys) Limit(device blockdev.Number, l v1alpha1.IOLimits) error {
	root := filepath.Join(string(s), "fs/cgroup")
	files, err := filepath.Glob(filepath.Join(root, "*", "io.max"))
	if len(files) == 0 && l != (v1alpha1.IOLimits{}) {
		return fmt.Errorf("no cgroup in %s has io.max: the node needs cgroup v2 with the controller io, and a kernel with CONFIG_BLK_DEV_THROTTLING", root)
	}
	const mebi = 1 << 20
	line := fmt.Sprintf("%s rbps=%s wbps=%s riops=%s wiops=%s\n", device, value(l.ReadMiBps*mebi), value(l.WriteMiBps*mebi), value(l.ReadIOPS), value(l.WriteIOPS))
	for _, file := range files {
		if failed := os.WriteFile(file, []byte(line), 0o600); !errors.Is(failed, os.ErrNotExist) { // else the cgroup was just removed
			err = errors.Join(err, failed)
		}
	}
	return err
}

// Writeback returns how many bytes of the page cache are on their way to a device. No other counter has a request that
// waits for a limit. It returns 0 on a node without debugfs.
func (s Sys) Writeback(device blockdev.Number) int64 {
	stats, _ := os.ReadFile(filepath.Join(string(s), "kernel/debug/bdi", device.String(), "stats"))
	var kibi int64
	_, _ = fmt.Sscanf(string(stats), "BdiWriteback: %d kB", &kibi)
	return kibi << 10
}

func value(limit int64) string {
	if limit == 0 {
		return "max"
	}
	return strconv.FormatInt(limit, 10)
}
