package ondisk

import (
	"fmt"
	"io"

	"github.com/diskfs/go-diskfs/backend"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// endBytes at each end of a drive hold a copy of the table, with blocks of any size.
const endBytes = 32 << 10

// ends is a copy of both ends of a drive. The library reads and writes this, and so can reach
// no volume.
type ends struct {
	// WritableFile is nil: a table needs only the methods below.
	backend.WritableFile
	head, tail []byte
	size       int64
}

func readEnds(d inventory.Drive) (*ends, error) {
	if d.SizeBytes < 2*endBytes {
		return nil, fmt.Errorf("%w: the drive has only %d bytes", ErrInvalid, d.SizeBytes)
	}
	head, err := blockdev.Host{}.Read(d.Path, 0, endBytes)
	if err != nil {
		return nil, err
	}
	tail, err := blockdev.Host{}.Read(d.Path, d.SizeBytes-endBytes, endBytes)
	return &ends{head: head, tail: tail, size: d.SizeBytes}, err
}

func (e *ends) at(offset int64, n int) ([]byte, error) {
	switch inTail := offset - (e.size - endBytes); {
	case offset >= 0 && offset <= int64(endBytes-n):
		return e.head[offset:][:n], nil
	case inTail >= 0 && inTail <= int64(endBytes-n):
		return e.tail[inTail:][:n], nil
	}
	return nil, fmt.Errorf("%d bytes at %d are at neither end of the drive", n, offset)
}

func (e *ends) ReadAt(p []byte, offset int64) (int, error) {
	part, err := e.at(offset, len(p))
	return copy(p, part), err
}

func (e *ends) WriteAt(p []byte, offset int64) (int, error) {
	part, err := e.at(offset, len(p))
	return copy(part, p), err
}

// Seek is how the library asks for the size.
func (e *ends) Seek(offset int64, whence int) (int64, error) {
	if whence == io.SeekEnd {
		offset += e.size
	}
	return offset, nil
}
