package resync

import (
	"bytes"
	"maps"
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

const (
	// maxBlocks bounds the memory of a comparison. It follows so many blank blocks, and so many others.
	maxBlocks = 1 << 15
	// maxRanges bounds the ranges in which it notes further blank blocks. The rest is only counted.
	maxRanges = 1 << 19
	// maxListed is how many ranges and files a result names.
	maxListed = 16
)

// differences are the blocks in which the replicas do not agree.
type differences struct {
	replicas []Replica
	size     int64
	// last is the result of the comparison before this one.
	last v1alpha1.Verification
	// files has the name of the file of each block in which the filesystem has data, by the block's offset.
	files map[int64]string

	// mu guards the fields below during a scan.
	mu sync.Mutex
	// blocks are the blocks that are followed, by offset. A nil value is a block whose versions were not read yet.
	blocks map[int64]versions
	// blank and other count all different blocks that the scan has found, by whether a discard would explain them.
	blank, other int64
	// further are the blank blocks beyond maxBlocks. promoted counts those of them that are followed all the same.
	further  []v1alpha1.ByteRange
	promoted int64
}

func newDifferences(replicas []Replica, size int64, last v1alpha1.Verification) *differences {
	return &differences{replicas: replicas, size: size, last: last, files: map[int64]string{}, blocks: map[int64]versions{}}
}

// compareChunk notes the different blocks of a chunk.
func (d *differences) compareChunk(offset int64, a, b []byte) error {
	if d.chunkIsEqual(offset, a, b) {
		return nil
	}
	chunk, err := readVersions(d.replicas, d.size, offset, a)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	var further []v1alpha1.ByteRange
	for i, block := range chunk {
		at := offset + int64(i)*disk.BlockSize
		switch {
		case block.agree():
		case !block.blank():
			d.noteOther(at, block)
		case d.blank < maxBlocks:
			d.blank++
			d.blocks[at] = block
		case d.differedBefore(at) && d.promoted < maxBlocks:
			d.blank++
			d.promoted++
			d.blocks[at] = block
		default:
			d.blank++
			further = append(further, v1alpha1.ByteRange{Offset: at, Length: disk.BlockSize})
		}
	}
	if len(d.further) < maxRanges {
		d.further = append(d.further, merged(further)...)
	}
	return nil
}

func (d *differences) noteOther(offset int64, block versions) {
	d.other++
	if d.other <= maxBlocks {
		d.blocks[offset] = block
	}
}

func (d *differences) chunkIsEqual(offset int64, a, b []byte) bool {
	if !reads(d.replicas[0].Disk, a, offset) {
		return false
	}
	for _, other := range d.replicas[1:] {
		if !reads(other.Disk, b, offset) || !bytes.Equal(a, b) {
			return false
		}
	}
	return true
}

// differedBefore reports whether the last comparison has found a block different.
func (d *differences) differedBefore(offset int64) bool { return covers(d.last.Ranges, offset) }

// followIfInFile follows the further blank blocks that lie in an extent of a file. d.further must be sorted.
func (d *differences) followIfInFile(e extents.Extent) {
	first := sort.Search(len(d.further), func(i int) bool { return d.further[i].Offset+d.further[i].Length > e.Offset })
	for _, r := range d.further[first:] {
		if r.Offset >= e.Offset+e.Length {
			return
		}
		begin, end := max(r.Offset, e.Offset/disk.BlockSize*disk.BlockSize), min(r.Offset+r.Length, e.Offset+e.Length)
		for at := begin; at < end && d.promoted < maxBlocks; at += disk.BlockSize {
			if _, followed := d.blocks[at]; !followed {
				d.blocks[at] = nil
				d.promoted++
			}
		}
	}
}

// offsets returns the offsets of the followed blocks, in order.
func (d *differences) offsets() []int64 { return slices.Sorted(maps.Keys(d.blocks)) }

// chunks returns the offsets of the chunks that have a followed block.
func (d *differences) chunks() (chunks []int64) {
	for _, offset := range d.offsets() {
		chunks = append(chunks, offset/record.ChunkSize*record.ChunkSize)
	}
	return slices.Compact(chunks)
}

// confirmChunk reads a chunk again, and stops following the blocks that have changed on any replica.
func (d *differences) confirmChunk(offset int64, buffer, _ []byte) error {
	chunk, err := readVersions(d.replicas, d.size, offset, buffer)
	for i, now := range chunk {
		at := offset + int64(i)*disk.BlockSize
		before, followed := d.blocks[at]
		firstReading := followed && before == nil
		if firstReading && !now.agree() {
			d.blocks[at] = now
		} else if !slices.Equal(now, before) {
			delete(d.blocks, at)
		}
	}
	return err
}

// outlier returns the name of the replica that is wrong in a block, or "" if that is not known. A replica that was added
// or rebuilt since the block first differed may be a copy of the wrong one, so a later majority names nobody new.
func (d *differences) outlier(offset int64) string {
	block := d.blocks[offset]
	i, known := block.outlier()
	if !known {
		return ""
	}
	name := d.replicas[i].Name
	laterMajority := block[i] != unreadable && d.differedBefore(offset)
	if laterMajority && name != d.last.Outlier {
		return ""
	}
	return name
}

// result judges the blocks that are still followed. discarded is true if pods may have discarded blocks.
func (d *differences) result(discarded bool) (found v1alpha1.Verification) {
	var ranges []v1alpha1.ByteRange
	outliers := map[string]bool{}
	for _, offset := range d.offsets() {
		file := policy.Clip(strings.ToValidUTF8(d.files[offset], "?"))
		mustHaveData := file != "" || d.differedBefore(offset)
		if discarded && d.blocks[offset].blank() && !mustHaveData {
			found.DiscardedBytes += disk.BlockSize
			continue
		}
		found.DifferentBytes += disk.BlockSize
		ranges = append(ranges, v1alpha1.ByteRange{Offset: offset, Length: disk.BlockSize})
		outliers[d.outlier(offset)] = true
		found.Files = withFile(found.Files, file)
	}

	unfollowedBlank := max(0, d.blank-d.promoted-maxBlocks) * disk.BlockSize
	unfollowed := max(0, d.other-maxBlocks) * disk.BlockSize
	if discarded {
		found.DiscardedBytes += unfollowedBlank
	} else {
		unfollowed += unfollowedBlank
	}
	// If none of the followed blocks has stayed different, the others are taken to have changed too.
	if found.DifferentBytes > 0 && unfollowed > 0 {
		found.DifferentBytes += unfollowed
		outliers[""] = true
	}

	if names := slices.Collect(maps.Keys(outliers)); len(names) == 1 {
		found.Outlier = names[0]
	}
	ranges = merged(ranges)
	found.Ranges = ranges[:min(len(ranges), maxListed)]
	return found
}

// withFile adds a name, which may be empty, to the files that a result lists.
func withFile(files []string, name string) []string {
	if name == "" || len(files) == maxListed || slices.Contains(files, name) {
		return files
	}
	return append(files, name)
}
