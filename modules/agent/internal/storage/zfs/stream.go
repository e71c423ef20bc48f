package zfs

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// The stream of zfs send is a series of records in the sender's byte order (dmu_replay_record_t in
// sys/zfs_ioctl.h). Some are followed by a payload. ZFS keeps this format stable.
const (
	recordSize  = 312
	streamMagic = 0x2F5bacbac
	// zvolData is the object that has the blocks of a zvol.
	zvolData = 1
)

// The types of records in the full stream of a zvol.
const (
	recordBegin       = 0
	recordObject      = 1
	recordFreeObjects = 2
	recordWrite       = 3
	recordFree        = 4
	recordEnd         = 5
	recordEmbedded    = 8
	recordObjectRange = 9
)

// readWrites visits the ranges of a zvol for which its full stream has data. It refuses a record that it
// does not know, and a stream without an end, since either might hide data.
func readWrites(stream io.Reader, visit func(offset, length int64) error) error {
	var record [recordSize]byte
	u32 := func(at int) int64 { return int64(binary.NativeEndian.Uint32(record[at:])) }
	u64 := func(at int) int64 { return int64(binary.NativeEndian.Uint64(record[at:])) }
	padded := func(bytes int64) int64 { return (bytes + 7) &^ 7 }
	in := bufio.NewReaderSize(stream, 64<<10)
	for first := true; ; first = false {
		if _, err := io.ReadFull(in, record[:]); err != nil {
			return fmt.Errorf("read the stream of zfs send: %w", err)
		}
		if begins := u32(0) == recordBegin && u64(8) == streamMagic; begins != first {
			return errors.New("zfs send has not printed the stream of one snapshot")
		}
		var offset, length, payload int64
		switch kind := u32(0); kind {
		case recordEnd:
			return nil
		case recordBegin:
			payload = u32(4)
		case recordObject:
			payload = cmp.Or(u32(36), padded(u32(28))) // its bonus buffer, encrypted or plain
		case recordWrite:
			offset, length, payload = u64(24), u64(32), u64(32)
			if compressed := record[50] != 0; compressed {
				payload = u64(96)
			}
		case recordEmbedded:
			offset, length, payload = u64(16), u64(24), padded(u32(52))
		case recordFree, recordFreeObjects, recordObjectRange:
		default:
			return fmt.Errorf("the stream of zfs send has a record of the unknown type %d", kind)
		}
		_, err := in.Discard(int(payload))
		if err == nil && length != 0 && u64(8) == zvolData {
			err = visit(offset, length)
		}
		if err != nil {
			return fmt.Errorf("read the stream of zfs send: %w", err)
		}
	}
}
