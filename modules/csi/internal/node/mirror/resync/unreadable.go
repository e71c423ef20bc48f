package resync

import (
	"fmt"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
)

// readSources reads a chunk from the sources. It returns the sectors that no source can read and that the target keeps
// as they are, by their offset in the chunk.
//
// Such a sector is noted as unreadable, unless the target is known to have it right or an administrator has given it up.
// A sector that was given up and that the target cannot read either gets zeros.
func (c *copier) readSources(offset int64, want []byte) (kept map[int]bool, err error) {
	bad, err := c.readAround(offset, want)
	kept = map[int]bool{}
	var lost []v1alpha1.ByteRange
	for _, at := range bad {
		sector := want[at-offset:][:c.sector]
		waived := covers(c.task.Waived, at)
		targetReads := c.readTarget(at, sector) == nil
		if waived && !targetReads {
			clear(sector)
			continue
		}
		kept[int(at-offset)] = true
		targetIsRight := targetReads && c.task.Evidence.HasBlock(at)
		if !waived && !targetIsRight {
			lost = append(lost, v1alpha1.ByteRange{Offset: at, Length: int64(c.sector)})
		}
	}
	c.noteUnreadable(offset, lost)
	return kept, err
}

func (c *copier) noteUnreadable(chunk int64, lost []v1alpha1.ByteRange) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(lost) == 0 {
		delete(c.unreadable, chunk)
		return
	}
	c.unreadable[chunk] = merged(lost)
}

// readAround takes each part of a buffer from the first source that can read it. It returns the offsets of the sectors
// that no source can read, and an error if a source can read nothing at all.
func (c *copier) readAround(offset int64, p []byte) ([]int64, error) {
	for _, source := range c.task.Sources {
		if _, err := source.Disk.ReadAt(p, offset); err == nil {
			return nil, nil
		}
	}
	if len(p) <= c.sector {
		for _, source := range c.task.Sources {
			if _, err := disk.FindReadable(source.Disk, c.task.Size); err != nil {
				return nil, fmt.Errorf("the current replica %s cannot be read: %w", source.Name, err)
			}
		}
		return []int64{offset}, nil
	}
	half := len(p) / c.sector / 2 * c.sector
	bad, err := c.readAround(offset, p[:half])
	if err != nil {
		return nil, err
	}
	more, err := c.readAround(offset+int64(half), p[half:])
	return append(bad, more...), err
}
