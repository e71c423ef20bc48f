package mirror

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// readSource reads a chunk from the members, and returns the blocks that none of them can read, by their offset
// in it. The target keeps what it has there. They are noted as unreadable, unless that is known to be right or an
// administrator has given them up. One that was given up and that the target cannot read either gets zeros.
func (c *copier) readSource(offset int64, want []byte) (kept map[int]bool, err error) {
	bad, err := c.readAround(offset, want)
	kept = map[int]bool{}
	harmless := devmapper.FailedRead
	if c.s.Joining.WriteCache == "" {
		harmless = devmapper.FailedWrite // it had no cache in which to lose earlier writes
	}
	var lost []v1alpha1.ByteRange
	for _, at := range bad {
		block := want[at-offset:][:c.block]
		skipped := slices.ContainsFunc(c.skipped, func(r v1alpha1.ByteRange) bool { return r.Offset <= at && at < r.Offset+r.Length })
		readable := c.readTarget(at, block) == nil
		if skipped && !readable {
			clear(block)
			continue
		}
		if kept[int(at-offset)] = true; !skipped && (!readable || !c.unchanged(at, harmless)) {
			lost = append(lost, v1alpha1.ByteRange{Offset: at, Length: int64(c.block)})
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.unreadable[offset] = merged(lost); len(lost) == 0 {
		delete(c.unreadable, offset)
	}
	return kept, err
}

// readAround takes each part from the first member that can read it, and returns the blocks that none can.
func (c *copier) readAround(offset int64, p []byte) (bad []int64, err error) {
	for _, source := range c.sources {
		if _, err = source.ReadAt(p, offset); err == nil {
			return nil, nil
		}
	}
	if len(p) <= c.block {
		for i, source := range c.sources {
			if _, err := findReadable(source, c.s.Size); err != nil {
				return nil, fmt.Errorf("the current replica %s cannot be read: %w", c.members[i].Name, err)
			}
		}
		return []int64{offset}, nil
	}
	half := len(p) / c.block / 2 * c.block
	if bad, err = c.readAround(offset, p[:half]); err != nil {
		return nil, err
	}
	more, err := c.readAround(offset+int64(half), p[half:])
	return append(bad, more...), err
}

// merged sorts ranges that do not overlap, and joins neighbours.
func merged(all []v1alpha1.ByteRange) (found []v1alpha1.ByteRange) {
	slices.SortFunc(all, func(a, b v1alpha1.ByteRange) int { return cmp.Compare(a.Offset, b.Offset) })
	for _, r := range all {
		if last := len(found) - 1; last >= 0 && found[last].Offset+found[last].Length == r.Offset {
			found[last].Length += r.Length
		} else {
			found = append(found, r)
		}
	}
	return found
}

// chunksOf returns the offsets of the chunks that sorted ranges touch.
func chunksOf(all []v1alpha1.ByteRange) (chunks []int64) {
	for _, r := range all {
		for offset := r.Offset / chunkSize * chunkSize; offset < r.Offset+r.Length; offset += chunkSize {
			chunks = append(chunks, offset)
		}
	}
	return slices.Compact(chunks)
}

// unreadable is the report of a copy that has reached the end and lacks some blocks, or nil. Its ID holds only
// for these blocks, and a copy between these replicas.
func (s *state) unreadable() *v1alpha1.UnreadableData {
	const listed = 64
	p := s.Joining.Progress
	if p.Offset < s.Size || len(p.Unreadable) == 0 {
		return nil
	}
	sum := sha256.Sum256(fmt.Append(nil, s.Members[0].UID, s.Joining.UID, p.Unreadable))
	report := &v1alpha1.UnreadableData{ID: hex.EncodeToString(sum[:8]), Ranges: slices.Clone(p.Unreadable[:min(len(p.Unreadable), listed)])}
	for _, r := range p.Unreadable {
		report.Bytes += r.Length
	}
	return report
}
