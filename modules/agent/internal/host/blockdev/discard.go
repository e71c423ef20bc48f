package blockdev

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/nvmeadmin"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// Zeroing returns the method by which Writer.Zero erases a device, for status.zeroing of its NVMeDevice.
func Zeroing(sysfs string, d inventory.Drive) string {
	dir, err := filepath.EvalSymlinks(filepath.Join(sysfs, "class", "block", d.Name))
	if err != nil {
		return "" // SPDK has it
	} else if d.IsPartition {
		dir = filepath.Dir(dir)
	}
	offers := func(limit string) bool {
		text, err := os.ReadFile(filepath.Join(dir, "queue", limit))
		return err == nil && strings.TrimSpace(string(text)) != "0"
	}
	if offers("write_zeroes_max_bytes") {
		return "WriteZeroes"
	}
	if f, err := os.Open(d.Path); err == nil {
		defer f.Close()
		if offers("discard_max_bytes") && promisesZeros(f) {
			return "DiscardAndVerify"
		}
	}
	return "Overwrite"
}

// promisesZeros reports whether the device is an NVMe namespace whose deallocated blocks read zero, by the field
// DLFEAT of Identify Namespace.
func promisesZeros(f *os.File) bool {
	const ioctlNamespaceID, identify, dlfeatAt, behaviour, zeros = 0x4e40, 0x06, 33, 0b111, 0b001
	nsid, err := unix.IoctlRetInt(int(f.Fd()), ioctlNamespaceID)
	data := make([]byte, 4096)
	if err == nil {
		_, err = nvmeadmin.Send(f, nvmeadmin.Command{Opcode: identify, NSID: uint32(nsid), Data: data})
	}
	return err == nil && data[dlfeatAt]&behaviour == zeros
}

// discard reports whether it has made a region read zero. A drive may ignore a discard, so all of it is read back.
func (e writer) discard(ctx context.Context, offset, length int64) bool {
	if !promisesZeros(e.File) || onRegion(e.File, unix.BLKDISCARD, offset, length) != nil {
		return false
	}
	zero, err := Host{}.IsZero(ctx, e.Name(), offset, length)
	return zero && err == nil
}
