package resync

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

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

func TestAComparisonGoesOnWhereItWasInterrupted(t *testing.T) {
	const size = 100 * record.ChunkSize
	a, b := &memory{data: make([]byte, size)}, &memory{data: make([]byte, size)}
	a.data[record.ChunkSize], a.data[size-1] = 1, 1
	synctest.Test(t, func(t *testing.T) {
		n := NewNode(1 << 20)
		task := Compare{Size: size, Replicas: []Replica{{"a", a}, {"b", b}}, Holes: answering(nil, nil), Meter: &Meter{}}
		var saved v1alpha1.VerificationProgress
		task.Save = func(p v1alpha1.VerificationProgress) { saved = p }
		for attempt := 1; ; attempt++ {
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(40*time.Second, cancel) // it would need 100 s without an interruption
			task.From = saved
			got, err := n.Compare(ctx, task)
			cancel()
			if errors.Is(err, context.Canceled) && attempt < 4 {
				continue
			}
			want := []v1alpha1.ByteRange{{Offset: record.ChunkSize, Length: disk.BlockSize}, {Offset: size - disk.BlockSize, Length: disk.BlockSize}}
			if err != nil || attempt == 1 || got.DifferentBytes != 2*disk.BlockSize || !slices.Equal(got.Ranges, want) {
				t.Errorf("attempt %d has found %+v: %v", attempt, got, err)
			}
			return
		}
	})
}

func TestTheWrongReplicaIsNamedOnlyIfAllSectionsAgree(t *testing.T) {
	wrong := func(name string) v1alpha1.Verification {
		return v1alpha1.Verification{DifferentBytes: 1, Outlier: name}
	}
	for _, c := range []struct {
		first, second v1alpha1.Verification
		want          string
	}{
		{v1alpha1.Verification{}, wrong("a"), "a"},
		{wrong("a"), v1alpha1.Verification{}, "a"},
		{wrong("a"), wrong("a"), "a"},
		{wrong("a"), wrong("b"), ""},
		{wrong(""), wrong("b"), ""},
	} {
		if got := combined(c.first, c.second).Outlier; got != c.want {
			t.Errorf("%+v and %+v name %q, want %q", c.first, c.second, got, c.want)
		}
	}
}
