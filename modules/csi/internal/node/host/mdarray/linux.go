package mdarray

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

const (
	// firstMinor is far above the numbers that mdadm chooses, and the plugin's udev rules match the arrays from there on.
	// An array with a name instead of a number would stay in sysfs after it was stopped.
	firstMinor = 900000
	// chunkBytes is the size at which an array splits requests. A larger chunk would raise the read-ahead of the devices above.
	chunkBytes = 64 << 10
	// memberKiB is the size that md is told its member has. A RAID 0 cannot grow, but its visible size can change below that.
	memberKiB = 1 << 42
	// stopPause is the time between two attempts to stop an array. The kernel has no event for its last close.
	stopPause = 20 * time.Millisecond
	// stopArray is the ioctl STOP_ARRAY of linux/raid/md_u.h.
	stopArray = 0x932
)

// Linux has the arrays of a host whose sysfs and device nodes are at these paths. It starts no program.
type Linux struct{ Sys, Dev string }

var _ Arrays = Linux{}

func nameOf(member blockdev.Number) string {
	return fmt.Sprint("md", firstMinor+member.Minor)
}

func (l Linux) path(member blockdev.Number, attribute string) string {
	return filepath.Join(l.Sys, "block", nameOf(member), attribute)
}

func (l Linux) node(member blockdev.Number) string {
	return filepath.Join(l.Dev, nameOf(member))
}

// newArray is the file that takes the name of a new array.
func (l Linux) newArray() string {
	return filepath.Join(l.Sys, "module", "md_mod", "parameters", "new_array")
}

// Check implements Arrays.
func (l Linux) Check() error {
	_, err := os.Stat(l.newArray())
	return err
}

// Start implements Arrays.
func (l Linux) Start(ctx context.Context, member blockdev.Number, size int64) (blockdev.Number, error) {
	if !l.running(member) {
		if err := l.Stop(ctx, member); err != nil {
			return blockdev.Number{}, err
		}
		if err := l.create(member); err != nil {
			return blockdev.Number{}, fmt.Errorf("create the md array of device %s: %w", member, err)
		}
	}
	// The first open makes the kernel look for partitions. The array is still empty then, so it finds none of a tenant's.
	if err := blockdev.WithFile(l.node(member), func(int) error { return nil }); err != nil {
		return blockdev.Number{}, err
	}
	return l.Resize(member, size)
}

func (l Linux) running(member blockdev.Number) bool {
	text, err := blockdev.ReadAttribute(l.path(member, "md/array_state"))
	state := strings.TrimSpace(text)
	return err == nil && state != "clear" && state != "inactive"
}

// create starts an array with the size 0.
func (l Linux) create(member blockdev.Number) error {
	device, err := os.Readlink(filepath.Join(l.Sys, "dev", "block", member.String()))
	if err != nil {
		return err
	}
	if err := write(l.newArray(), nameOf(member)); err != nil {
		return err
	}
	memberDir := "dev-" + filepath.Base(device)
	for _, setting := range []struct{ attribute, value string }{
		{"metadata_version", "none"},
		{"level", "raid0"},
		{"chunk_size", strconv.Itoa(chunkBytes)},
		{"raid_disks", "1"},
		{"new_dev", member.String()},
		{memberDir + "/size", strconv.FormatInt(memberKiB, 10)},
		{memberDir + "/slot", "0"},
		{"array_size", "0"},
		{"array_state", "active"},
	} {
		if err := write(l.path(member, "md/"+setting.attribute), setting.value); err != nil {
			return err
		}
	}
	return nil
}

// Resize implements Arrays.
func (l Linux) Resize(member blockdev.Number, size int64) (blockdev.Number, error) {
	sizeKiB := (size + 1023) / 1024
	if err := write(l.path(member, "md/array_size"), strconv.FormatInt(sizeKiB, 10)); err != nil {
		return blockdev.Number{}, err
	}
	number, err := blockdev.ReadAttribute(l.path(member, "dev"))
	if err != nil {
		return blockdev.Number{}, err
	}
	return blockdev.ParseNumber(strings.TrimSpace(number))
}

// Stop implements Arrays. It returns when the name is free again, which is a moment after the kernel has accepted the request.
func (l Linux) Stop(ctx context.Context, member blockdev.Number) error {
	for {
		if _, err := os.Stat(l.path(member, "")); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		err := l.requestStop(member)
		if err != nil && !isOpenOrGoing(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("stop md array %s, which a program may have open: %w", nameOf(member), errors.Join(err, ctx.Err()))
		case <-time.After(stopPause):
		}
	}
}

// requestStop uses the ioctl, as mdadm does. On Linux 6.18, a write of "clear" to the attribute array_state
// can block for ever: the kernel then removes that file while the write still holds it.
func (l Linux) requestStop(member blockdev.Number) error {
	return blockdev.WithFile(l.node(member), func(fd int) error { return unix.IoctlSetInt(fd, stopArray, 0) })
}

func isOpenOrGoing(err error) bool {
	going := errors.Is(err, unix.ENODEV) || errors.Is(err, unix.ENXIO) || errors.Is(err, fs.ErrNotExist)
	return going || errors.Is(err, unix.EBUSY)
}

func write(path, value string) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(value)
	return errors.Join(err, file.Close())
}
