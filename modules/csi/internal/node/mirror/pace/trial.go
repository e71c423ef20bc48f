package pace

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// TryJoining keeps a drive that crawls from becoming a leg, where each write of a pod would wait for it. member is the
// disk of the first member. A suspect is also tried with flushes, and where the gate's counters show that pods write.
func (t *Tracker) TryJoining(s *record.State, member, joining disk.Disk, counters func() devmapper.Writes) error {
	suspect := t.isSuspect(s.Joining.Leg)
	offsets := []int64{0}
	if suspect {
		offsets = append(offsets, busiest(counters())...)
	}
	for _, offset := range offsets {
		took := timeRewrite(joining, min(offset, s.Size-disk.BlockSize), suspect)
		if took <= crawlLatency {
			continue
		}
		began := time.Now()
		_ = disk.ReadBlock(member, 0) // only the time counts
		if took > crawlFactor*max(time.Since(began), t.latency(s.Members[0])) {
			return fmt.Errorf("it takes %s to read and write a block", took.Round(time.Second/10))
		}
		break // the member is slow too
	}
	return nil
}

// timeRewrite reads a block and writes it back, several times if that is slow. It ignores errors: they are answers too,
// and the copy deals with them.
func timeRewrite(d disk.Disk, offset int64, flush bool) (took time.Duration) {
	const attempts = 3
	block := disk.NewBuffer(disk.BlockSize)
	for range attempts {
		began := time.Now()
		if _, err := d.ReadAt(block, offset); err == nil {
			_, _ = d.WriteAt(block, offset)
		}
		if flush {
			_ = d.Sync()
		}
		took = time.Since(began)
		if took <= crawlLatency {
			break
		}
	}
	return took
}

// busiest returns the offsets of the few areas with the most writes.
func busiest(w devmapper.Writes) (offsets []int64) {
	const few = 4
	for i, count := range w.Counts {
		if count > 0 {
			offsets = append(offsets, int64(i)*w.Area)
		}
	}
	slices.SortFunc(offsets, func(a, b int64) int { return cmp.Compare(w.At(b), w.At(a)) })
	return offsets[:min(len(offsets), few)]
}
