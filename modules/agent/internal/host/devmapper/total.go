package devmapper

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// ErrNoStatistics means that the kernel does not count the I/O of a mapping.
var ErrNoStatistics = errors.New("the device's I/O statistics are switched off in queue/iostats")

// TotalWritten returns how many sectors of a mapping were written or discarded since its creation. The kernel adds the
// same amounts as it does to a region, but nobody can clear this total.
func (h *Host) TotalWritten(name string) (uint64, error) {
	status, err := h.request(unix.DM_DEV_STATUS, name, unix.DmIoctl{}, nil)
	if err != nil {
		return 0, fmt.Errorf("find %s: %w", name, err)
	}
	var system unix.Utsname
	if err := unix.Uname(&system); err != nil {
		return 0, fmt.Errorf("read the kernel's release: %w", err)
	}
	total, err := h.totalWritten(fmt.Sprint("dm-", unix.Minor(status.device)), unix.ByteSliceToString(system.Release[:]))
	if err != nil {
		return 0, fmt.Errorf("read the statistics of %s: %w", name, err)
	}
	return total, nil
}

// totalWritten prefers a moment without writes in flight. Before Linux 6.3 the total includes such writes, and a region does not.
func (h *Host) totalWritten(node, release string) (total uint64, _ error) {
	const attempts, writtenField, discardedField, writesInFlightField = 50, 6, 13, 1
	enabled, err := h.attribute(node, "queue/iostats")
	if err != nil {
		return 0, err
	}
	if enabled == "0" && obeysIostats(release) {
		return 0, ErrNoStatistics
	}
	for range attempts {
		total, err = h.sumAttribute(node, "stat", writtenField, discardedField)
		if err != nil {
			return 0, err
		}
		inFlight, err := h.sumAttribute(node, "inflight", writesInFlightField)
		if err != nil {
			return 0, err
		}
		if inFlight == 0 {
			break
		}
	}
	return total, nil
}

// obeysIostats reports whether a kernel stops counting when queue/iostats is 0. Before Linux 6.5 the device mapper
// always counts, although the attribute is 0 by default.
func obeysIostats(release string) bool {
	var major, minor int
	if _, err := fmt.Sscanf(release, "%d.%d", &major, &minor); err != nil {
		return true
	}
	return major > 6 || major == 6 && minor >= 5
}

func (h *Host) sumAttribute(node, path string, indexes ...int) (uint64, error) {
	text, err := h.attribute(node, path)
	if err != nil {
		return 0, err
	}
	sum, err := sumFields(strings.Fields(text), indexes...)
	if err != nil {
		return 0, fmt.Errorf("%s is %q: %w", path, text, err)
	}
	return sum, nil
}

func sumFields(fields []string, indexes ...int) (sum uint64, _ error) {
	for _, i := range indexes {
		if i >= len(fields) {
			return 0, fmt.Errorf("field %d is missing", i+1)
		}
		value, err := strconv.ParseUint(fields[i], 10, 64)
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}
