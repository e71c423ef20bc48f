package mirror

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// checkFit reports why the joining replica cannot become a leg.
func (v *volume) checkFit(s *state, members []Disk, target Disk) error {
	has, err := blockSizeOf(members)
	if err != nil {
		return err
	}
	if needs, err := target.BlockSize(); err != nil || needs > has {
		return cmp.Or(err, fmt.Errorf("its blocks have %d bytes, and those of the volume %d", needs, has))
	}
	if s.Published && !s.serves() {
		return nil // slow writes are better than none
	}
	return v.checkPace(s, members[0], target)
}

// checkPace keeps a drive that crawls from becoming a leg, where each write of a pod would wait for it. One that
// was too slow before is also tried where the pods write, and with flushes.
func (v *volume) checkPace(s *state, member, target Disk) error {
	offsets, suspect := []int64{0}, v.pace.suspect(s.Joining.Leg)
	if suspect {
		offsets = append(offsets, busiest(v.writes(s))...)
	}
	for _, offset := range offsets {
		took := timeRewrite(target, min(offset, s.Size-blockSize), suspect)
		if took <= crawlLatency {
			continue
		}
		began := time.Now()
		_ = readBlock(member, 0) // only the time counts
		if took > crawlFactor*max(time.Since(began), v.pace.latency(s.Members[0])) {
			return fmt.Errorf("it takes %s to read and write a block", took.Round(time.Second/10))
		}
		break // the member is slow too
	}
	return nil
}

// timeRewrite reads a block and writes it back, several times if that is slow. An error is an answer too, and the
// copy deals with it.
func timeRewrite(disk Disk, offset int64, flush bool) (took time.Duration) {
	const attempts = 3
	for range attempts {
		began, block := time.Now(), newBuffer(blockSize)
		if _, err := disk.ReadAt(block, offset); err == nil {
			_, _ = disk.WriteAt(block, offset)
		}
		if flush {
			_ = disk.Sync()
		}
		if took = time.Since(began); took <= crawlLatency {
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
