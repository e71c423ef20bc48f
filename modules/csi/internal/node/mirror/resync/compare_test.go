package resync

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// filled is a disk with one byte everywhere.
type filled struct {
	disk.Disk
	with byte
}

func (d filled) ReadAt(p []byte, _ int64) (int, error) {
	return copy(p, bytes.Repeat([]byte{d.with}, len(p))), nil
}

func TestAFileIsFoundBehindManyDiscardedBlocks(t *testing.T) {
	const size = 2 * maxBlocks * disk.BlockSize
	d := newDifferences([]Replica{{"a", filled{with: 0}}, {"b", filled{with: 7}}}, size, v1alpha1.Verification{})
	a, b := disk.NewBuffer(record.ChunkSize), disk.NewBuffer(record.ChunkSize)
	var err error
	for offset := int64(0); offset < size; offset += record.ChunkSize {
		err = errors.Join(err, d.compareChunk(offset, a, b))
	}
	d.followIfInFile(extents.Extent{Offset: size - disk.BlockSize, Length: disk.BlockSize})
	d.files[size-disk.BlockSize] = "last"
	if err := errors.Join(err, d.confirmChunk(size-record.ChunkSize, a, b)); err != nil {
		t.Fatal(err)
	}
	got := d.result(true)
	if got.DifferentBytes != disk.BlockSize || got.DiscardedBytes != size-disk.BlockSize || !slices.Equal(got.Files, []string{"last"}) {
		t.Errorf("%+v", got)
	}
}
