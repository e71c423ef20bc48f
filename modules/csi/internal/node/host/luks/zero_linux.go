package luks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Zero implements Host.
func (l Linux) Zero(ctx context.Context, v Volume, m Mapping, from, to int64) error {
	scratch := m
	scratch.Scratch = true
	if err := load(ctx, "create", scratch, m, to); err != nil {
		return err
	}
	created, err := l.find(scratch)
	if err == nil {
		err = direct(v, os.O_RDONLY, func(ciphertext *os.File, buffer []byte) error {
			return zeroUnwritten(ctx, ciphertext, buffer, created.Path, from, to)
		})
	}
	if err := errors.Join(err, l.Close(context.WithoutCancel(ctx), scratch)); err != nil {
		return err
	}
	return recordZeroed(ctx, nil, v.Device, to)
}

// zeroUnwritten zeroes the sectors of a mapping whose ciphertext is zero, as that of a new or expanded volume
// is. Any other sector has been written: the header may be a backup from before an expansion.
func zeroUnwritten(ctx context.Context, ciphertext *os.File, buffer []byte, path string, from, to int64) error {
	plain, err := os.OpenFile(path, os.O_WRONLY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer plain.Close()
	sector, err := unix.IoctlGetUint32(int(plain.Fd()), unix.BLKSSZGET)
	if err != nil {
		return fmt.Errorf("read the block size of %s: %w", path, err)
	}
	for ; from < to; from += int64(len(buffer)) {
		if err := ctx.Err(); err != nil {
			return err
		}
		chunk := buffer[:min(int64(len(buffer)), to-from)]
		if _, err := ciphertext.ReadAt(chunk, HeaderSize+from); err != nil {
			return err
		}
		for _, extent := range zeroExtents(chunk, int(sector)) {
			extent[0] += from
			if _, _, errno := unix.Syscall(unix.SYS_IOCTL, plain.Fd(), unix.BLKZEROOUT, uintptr(unsafe.Pointer(&extent))); errno != 0 {
				return fmt.Errorf("zero %s at byte %d: %w", path, extent[0], errno)
			}
		}
	}
	return plain.Sync()
}

// zeroExtents returns offset and length of each run of sectors that hold only zeros.
func zeroExtents(data []byte, sector int) (extents [][2]int64) {
	zeros := make([]byte, sector)
	for at := 0; at+sector <= len(data); at += sector {
		switch last := len(extents) - 1; {
		case !bytes.Equal(data[at:at+sector], zeros):
		case last >= 0 && extents[last][0]+extents[last][1] == int64(at):
			extents[last][1] += int64(sector)
		default:
			extents = append(extents, [2]int64{int64(at), int64(sector)})
		}
	}
	return extents
}
