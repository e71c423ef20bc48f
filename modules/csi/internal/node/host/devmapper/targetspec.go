package devmapper

import (
	"encoding/binary"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// In requests and answers, each target is a struct dm_target_spec with a text after it.

// flushedRange is the length of the range that Table.AlsoFlushes adds. It is a multiple of every sector size.
const flushedRange = 64 << 10

// encode returns the data of a request that loads the table, and how many targets it has.
func (t Table) encode() (data []byte, targets uint32, err error) {
	data, err = appendTarget(nil, 0, t)
	if err != nil || t.AlsoFlushes == (blockdev.Number{}) {
		return data, 1, err
	}
	data, err = appendTarget(data, t.Size, Table{Target: Linear, Backing: t.AlsoFlushes, Size: flushedRange})
	return data, 2, err
}

func appendTarget(data []byte, start int64, t Table) ([]byte, error) {
	const alignment = 8
	text := t.parameters()
	text += strings.Repeat("\x00", alignment-len(text)%alignment)
	spec := unix.DmTargetSpec{
		Sector_start: uint64(start / sectorSize), Length: uint64(t.Size / sectorSize), Next: uint32(unix.SizeofDmTargetSpec + len(text)),
	}
	copy(spec.Target_type[:], t.Target.inKernel())
	data, err := binary.Append(data, binary.NativeEndian, spec)
	return append(data, text...), err
}

// specOf reads the struct dm_target_spec with which an answer begins. It is zero if there is none.
func specOf(answer []byte) *unix.DmTargetSpec {
	if len(answer) < unix.SizeofDmTargetSpec {
		return &unix.DmTargetSpec{}
	}
	return (*unix.DmTargetSpec)(unsafe.Pointer(&answer[0]))
}

func targetOf(answer []byte) Target {
	return Target(unix.ByteSliceToString(specOf(answer).Target_type[:]))
}

func textOf(answer []byte) string {
	return unix.ByteSliceToString(answer[min(unix.SizeofDmTargetSpec, len(answer)):])
}

// backingOfSecond reads the device of a table's second target, which is Linear.
func backingOfSecond(table []byte) (blockdev.Number, error) {
	second := table[min(int(specOf(table).Next), len(table)):]
	device, _, _ := strings.Cut(textOf(second), " ")
	return blockdev.ParseNumber(device)
}
