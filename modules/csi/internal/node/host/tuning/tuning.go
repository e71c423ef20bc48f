// Package tuning corrects settings of block devices that the kernel derives badly for a volume. A volume works without them.
package tuning

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// Tuner has the effects; Sysfs is the real one. Each method may be repeated.
type Tuner interface {
	// LimitReadAhead gives a device the usual read-ahead if the kernel has derived a larger one. It waits for no I/O.
	LimitReadAhead(blockdev.Number) error
	// Unthrottle switches the throttling of write-back off for all devices below this one. It waits for their I/O in flight.
	Unthrottle(blockdev.Number) error
	// UseAllPaths has the connections of an NVMe namespace carry I/O together.
	UseAllPaths(namespace blockdev.Number) error
	// SkipFlushes sets whether the connections of an NVMe namespace complete flushes without sending them, if it has
	// this UUID. It waits for their I/O in flight.
	SkipFlushes(namespace blockdev.Number, uuid string, skip bool) error
}

// Sysfs is where sysfs is mounted.
type Sysfs string

var _ Tuner = Sysfs("")

func (s Sysfs) dirOf(device blockdev.Number) string {
	return filepath.Join(string(s), "dev", "block", device.String())
}

func read(path ...string) (string, error) {
	text, err := blockdev.ReadAttribute(filepath.Join(path...))
	return strings.TrimSpace(text), err
}

func readNumber(path ...string) (int64, error) {
	text, err := read(path...)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(text, 10, 64)
}

func write(value string, path ...string) error {
	return os.WriteFile(filepath.Join(path...), []byte(value), 0o600)
}

// usualReadAheadKiB is what the kernel gives a device that names no optimal size of requests.
const usualReadAheadKiB = 128

// LimitReadAhead implements Tuner. With each new table the kernel sets the read-ahead to twice the optimal size of
// requests. That is 64 MiB for a zvol, all of which is read for one page of a mapped file. Any other value is an
// administrator's, and stays.
func (s Sysfs) LimitReadAhead(device blockdev.Number) error {
	dir := s.dirOf(device)
	present, err := readNumber(dir, "bdi", "read_ahead_kb")
	if err != nil || present <= usualReadAheadKiB {
		return err
	}
	optimalBytes, err := readNumber(dir, "queue", "optimal_io_size")
	if err != nil || present != 2*optimalBytes>>10 {
		return err
	}
	// The attribute of the same name below queue would freeze the device for the change.
	return write(strconv.Itoa(usualReadAheadKiB), dir, "bdi", "read_ahead_kb")
}

// Unthrottle implements Tuner. A dm-mirror drops the flags that mark a write as one that a program waits for. The devices
// below then take all writes for background write-back, and admit only one at a time while reads are slow.
func (s Sysfs) Unthrottle(device blockdev.Number) error { return s.unthrottle(s.dirOf(device)) }

func (s Sysfs) unthrottle(link string) error {
	dir, err := filepath.EvalSymlinks(link)
	if err != nil {
		return err
	}
	if _, err := read(dir, "partition"); err == nil {
		dir = filepath.Dir(dir)
	}
	// A device that cannot throttle has no such attribute, or refuses the read.
	if latency, unread := readNumber(dir, "queue", "wbt_lat_usec"); unread == nil && latency != 0 {
		err = write("0", dir, "queue", "wbt_lat_usec")
	}
	for _, below := range s.below(dir) {
		err = errors.Join(err, s.unthrottle(below))
	}
	return err
}

var namespaceName = regexp.MustCompile(`^(nvme[0-9]+)(n[0-9]+)$`)

// below returns the devices that get the I/O of another one: those of its table, or the paths of a namespace.
func (s Sysfs) below(dir string) []string {
	pattern := filepath.Join(dir, "slaves", "*")
	if name := namespaceName.FindStringSubmatch(filepath.Base(dir)); name != nil {
		pattern = filepath.Join(string(s), "block", name[1]+"c*"+name[2])
	}
	found, _ := filepath.Glob(pattern) // the pattern is valid
	return found
}

// UseAllPaths implements Tuner. The kernel's default policy uses one path only. Any other policy is an administrator's, and stays.
func (s Sysfs) UseAllPaths(namespace blockdev.Number) error {
	policy := filepath.Join(s.dirOf(namespace), "device", "iopolicy")
	present, err := read(policy)
	if errors.Is(err, os.ErrNotExist) {
		return nil // the kernel has no native multipath
	} else if err != nil || present != "numa" {
		return err
	}
	// queue-depth avoids a path that is slow. Linux has it from version 6.11 on.
	if err := write("queue-depth", policy); !errors.Is(err, unix.EINVAL) {
		return err
	}
	return write("round-robin", policy)
}

// SkipFlushes implements Tuner. It changes only the paths, which end with their connection. The namespace and the devices
// above it keep passing flushes down, so those reach a replica with a cache that the volume gets later.
// A kernel without native multipath has no devices for paths, and goes on sending flushes.
func (s Sysfs) SkipFlushes(namespace blockdev.Number, uuid string, skip bool) error {
	mode := "write back"
	if skip {
		mode = "write through"
	}
	dir, err := filepath.EvalSymlinks(s.dirOf(namespace))
	if err != nil {
		return err
	}
	for _, path := range s.below(dir) {
		err = errors.Join(err, setCacheMode(path, uuid, mode))
	}
	return err
}

// setCacheMode opens the attribute before it checks the UUID, because the kernel reuses the names of paths.
func setCacheMode(path, uuid, mode string) error {
	attribute, err := os.OpenFile(filepath.Join(path, "queue", "write_cache"), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	present, err := read(path, "uuid")
	if err == nil && present == uuid {
		_, err = attribute.WriteString(mode + "\n")
	}
	return errors.Join(err, attribute.Close())
}
