package devmapper

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// totalWritten returns how many bytes were written and discarded on a device since it was created. The kernel adds each
// request to this total and to dm-stats in the same place, and no program can reset the total.
func (l *Linux) totalWritten(d Device) (int64, error) {
	if obeysIostats() {
		enabled, err := blockdev.ReadAttribute(filepath.Join(l.Sys, "dev", "block", d.Number.String(), "queue", "iostats"))
		if err != nil {
			return 0, err
		}
		if strings.TrimSpace(enabled) == "0" {
			return 0, fmt.Errorf("%s has queue/iostats off: %w", d.Name, ErrNotCounted)
		}
	}
	activity, err := l.Activity(d.Number)
	return activity.BytesWritten + activity.BytesDiscarded, err
}

// totalsExcludeWritesInFlight reports whether the kernel adds a request to the total when it ends, as it does for dm-stats.
func totalsExcludeWritesInFlight() bool { return isAtLeast(kernelRelease(), 6, 3) }

// obeysIostats reports whether the total stands still while queue/iostats is 0. Older kernels count regardless, and show 0 by default.
func obeysIostats() bool { return isAtLeast(kernelRelease(), 6, 5) }

var kernelRelease = sync.OnceValue(func() string {
	var system unix.Utsname
	_ = unix.Uname(&system) // it fails only for a bad address
	return unix.ByteSliceToString(system.Release[:])
})

func isAtLeast(release string, major, minor int) bool {
	var hasMajor, hasMinor int
	if _, err := fmt.Sscanf(release, "%d.%d", &hasMajor, &hasMinor); err != nil {
		return false
	}
	return hasMajor > major || (hasMajor == major && hasMinor >= minor)
}
