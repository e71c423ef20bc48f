package resync

import (
	"bytes"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/async"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// memory is a disk that counts the bytes which are read and written.
type memory struct {
	disk.Disk
	data          []byte
	read, written atomic.Int64
}

func (m *memory) ReadAt(p []byte, at int64) (int, error) {
	m.read.Add(int64(len(p)))
	return copy(p, m.data[at:]), nil
}

func (m *memory) WriteAt(p []byte, at int64) (int, error) {
	m.written.Add(int64(len(p)))
	return copy(m.data[at:], p), nil
}

func (m *memory) Discard(at, length int64) error {
	clear(m.data[at:][:length])
	return nil
}

func (*memory) Sync() error { return nil }

func (*memory) SectorSize() (int, error) { return disk.BlockSize, nil }

// newCopy returns a copy without pods and without evidence.
func newCopy(source, target *memory) Copy {
	size := int64(len(source.data))
	return Copy{
		Size: size, Sources: []Replica{{"source", source}}, Target: target, Holes: answering(nil, nil), Meter: &Meter{}, Save: func(record.Progress) {},
		Evidence: policy.EvidenceOf(&record.State{Size: size, Joining: &record.Joining{}}, devmapper.Writes{}),
	}
}

func TestANewReplicaIsReadOnlyWhereTheMembersHaveZeros(t *testing.T) {
	const size = 10 * record.ChunkSize
	source, target := &memory{data: bytes.Repeat([]byte{1}, size)}, &memory{data: make([]byte, size)}
	clear(source.data[5*record.ChunkSize:][:pieceSize])
	target.data[3*record.ChunkSize], target.data[5*record.ChunkSize] = 2, 2 // it is not as empty as it seems
	c, err := newCopier(newCopy(source, target), newBuffers(1))
	if err != nil {
		t.Fatal(err)
	}
	err = c.buffers.visitEach(t.Context(), chunksOf([]v1alpha1.ByteRange{{Length: size}}), size, c.copyChunk)
	if err != nil || !bytes.Equal(source.data, target.data) {
		t.Fatalf("the replicas differ: %v", err)
	}
	if read, written := target.read.Load(), target.written.Load(); read != 3*record.ChunkSize || written != size-pieceSize || len(c.written) != 10 {
		t.Errorf("%d bytes were read and %d written, and %d chunks are to be settled", read, written, len(c.written))
	}
}

func TestJobsShareTheRateUnlessPodsWait(t *testing.T) {
	data := make([]byte, 100*record.ChunkSize)
	for urgent, want := range map[bool]time.Duration{false: 20 * time.Second, true: 0} {
		synctest.Test(t, func(t *testing.T) {
			n, began := NewNode(10<<20), time.Now()
			task := newCopy(&memory{data: data}, &memory{data: data})
			task.Urgent = urgent
			run := func() error { return n.Copy(t.Context(), task) }
			if err := async.Together(run, run); err != nil || (time.Since(began)-want).Abs() > time.Second {
				t.Errorf("urgent %t: 200 MiB at 10 MiB/s took %s: %v", urgent, time.Since(began), err)
			}
		})
	}
}
