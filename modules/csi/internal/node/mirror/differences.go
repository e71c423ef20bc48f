package mirror

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
)

const (
	blockSize = 4096
	// maxBlocks bounds the memory of a verification. It follows so many blank blocks, and so many others.
	maxBlocks = 1 << 15
	// maxRanges bounds the ranges in which it notes further blank ones. The rest is only counted.
	maxRanges = 1 << 19
)

// version stands for what one member has in a block: one of these, or else a hash.
type version uint64

const (
	unreadable version = iota
	allZeros
	allOnes
)

func versionOf(block []byte) version {
	switch {
	case bytes.Equal(block, zeros[:len(block)]):
		return allZeros
	case block[0] == 0xff && bytes.Equal(block[1:], block[:len(block)-1]):
		return allOnes
	}
	sum := sha256.Sum256(block)
	return max(allOnes+1, version(binary.BigEndian.Uint64(sum[:])))
}

// versions has one for each member.
type versions []version

func (all versions) agree() bool {
	return !slices.ContainsFunc(all, func(v version) bool { return v != all[0] || v == unreadable })
}

// blank reports whether a discard would explain their difference. A drive reads discarded blocks as zeros, as ones, or as they were.
func (all versions) blank() bool {
	return slices.DeleteFunc(slices.Clone(all), func(v version) bool { return v == allZeros || v == allOnes }).agree()
}

// outlier returns the index of the member that is known to be the wrong one, or -1.
func (all versions) outlier() int {
	for i, v := range all {
		if others := slices.Delete(slices.Clone(all), i, i+1); others.agree() && (len(others) > 1 || v == unreadable) {
			return i
		}
	}
	return -1
}

// differences are the blocks in which the members do not agree.
type differences struct {
	s     *state
	disks []Disk
	// discarded: pods may have discarded blocks.
	discarded bool
	// last is the result of the verification before this one.
	last v1alpha1.Verification
	// files has the name of each block in which the filesystem has data.
	files map[int64]string

	// mu guards the rest during a scan.
	mu sync.Mutex
	// blocks are by offset. seen counts those that the scan has found, by whether they are blank.
	blocks map[int64]versions
	seen   map[bool]int64
	// further are the blank ones beyond maxBlocks, and followed counts those of them that are in blocks all the same.
	further  []v1alpha1.ByteRange
	followed int64
}

func newDifferences(s *state, discarded bool, last v1alpha1.Verification) *differences {
	return &differences{s: s, discarded: discarded, last: last, files: map[int64]string{}, blocks: map[int64]versions{}, seen: map[bool]int64{}}
}

// compare notes those of a chunk.
func (d *differences) compare(offset int64, a, b []byte) error {
	_, err := d.disks[0].ReadAt(a, offset)
	if err == nil && !slices.ContainsFunc(d.disks[1:], func(other Disk) bool {
		_, err := other.ReadAt(b, offset)
		return err != nil || !bytes.Equal(a, b)
	}) {
		return nil
	}
	chunk, err := d.read(offset, a)
	d.mu.Lock()
	defer d.mu.Unlock()
	var further []v1alpha1.ByteRange
	for i, block := range chunk {
		if block.agree() {
			continue
		}
		at := offset + int64(i)*blockSize
		if d.seen[block.blank()]++; d.seen[block.blank()] <= maxBlocks {
			d.blocks[at] = block
		} else if block.blank() && d.isKnown(at) && d.followed < maxBlocks {
			d.blocks[at], d.followed = block, d.followed+1
		} else if block.blank() {
			further = append(further, v1alpha1.ByteRange{Offset: at, Length: blockSize})
		}
	}
	if len(d.further) < maxRanges {
		d.further = append(d.further, merged(further)...)
	}
	return err
}

// isKnown reports whether the last verification has found a block different.
func (d *differences) isKnown(offset int64) bool {
	return slices.ContainsFunc(d.last.Ranges, func(r v1alpha1.ByteRange) bool { return r.Offset <= offset && offset < r.Offset+r.Length })
}

// follow takes those of the further blocks up that have data of a file. The next read finds their versions.
func (d *differences) follow(e extents.Extent) {
	first := sort.Search(len(d.further), func(i int) bool { return d.further[i].Offset+d.further[i].Length > e.Offset })
	for _, r := range d.further[first:] {
		if r.Offset >= e.Offset+e.Length {
			return
		}
		end := min(r.Offset+r.Length, e.Offset+e.Length)
		for at := max(r.Offset, e.Offset/blockSize*blockSize); at < end && d.followed < maxBlocks; at += blockSize {
			if _, followed := d.blocks[at]; !followed {
				d.blocks[at], d.followed = nil, d.followed+1
			}
		}
	}
}

// read returns the versions of each block of a chunk.
func (d *differences) read(offset int64, buffer []byte) ([]versions, error) {
	chunk := make([]versions, len(buffer)/blockSize)
	for member, disk := range d.disks {
		_, whole := disk.ReadAt(buffer, offset)
		for i := range chunk {
			block, err := buffer[i*blockSize:][:blockSize], whole
			if err != nil {
				_, err = disk.ReadAt(block, offset+int64(i)*blockSize)
			}
			if err == nil {
				chunk[i] = append(chunk[i], versionOf(block))
			} else if _, err = findReadable(disk, d.s.Size); err == nil {
				chunk[i] = append(chunk[i], unreadable)
			} else {
				return nil, fmt.Errorf("replica %s cannot be read: %w", d.s.Members[member].Name, err)
			}
		}
	}
	return chunk, nil
}

// chunks returns the offsets of those that have any.
func (d *differences) chunks() (offsets []int64) {
	for _, offset := range slices.Sorted(maps.Keys(d.blocks)) {
		offsets = append(offsets, offset/chunkSize*chunkSize)
	}
	return slices.Compact(offsets)
}

// confirm forgets those of a chunk that have changed on any member.
func (d *differences) confirm(offset int64, buffer []byte) error {
	chunk, err := d.read(offset, buffer)
	for i, now := range chunk {
		at := offset + int64(i)*blockSize
		if before, followed := d.blocks[at]; followed && before == nil && !now.agree() {
			d.blocks[at] = now
		} else if !slices.Equal(now, before) {
			delete(d.blocks, at)
		}
	}
	return err
}

// outlier is that of a block. A replica that was added or rebuilt since the block first differed may be a copy of the wrong one,
// so a later majority names nobody new.
func (d *differences) outlier(offset int64) int {
	block := d.blocks[offset]
	i := block.outlier()
	if i >= 0 && block[i] != unreadable && d.isKnown(offset) && d.s.Members[i].Name != d.last.Outlier {
		return -1
	}
	return i
}

// result judges what is left.
func (d *differences) result() (found v1alpha1.Verification) {
	var ranges []v1alpha1.ByteRange
	outliers := map[int]bool{}
	for _, offset := range slices.Sorted(maps.Keys(d.blocks)) {
		block, file := d.blocks[offset], clip(strings.ToValidUTF8(d.files[offset], "?"), v1alpha1.MaxReplicaMessage)
		if d.discarded && block.blank() && file == "" && !d.isKnown(offset) {
			found.DiscardedBytes += blockSize
			continue
		}
		found.DifferentBytes += blockSize
		ranges, outliers[d.outlier(offset)] = append(ranges, v1alpha1.ByteRange{Offset: offset, Length: blockSize}), true
		found.Fingerprints = appendFingerprints(found.Fingerprints, offset, block)
		if file != "" && len(found.Files) < maxListed && !slices.Contains(found.Files, file) {
			found.Files = append(found.Files, file)
		}
	}
	for blank, count := range d.seen {
		if blank {
			count -= d.followed
		}
		if further := max(0, count-maxBlocks) * blockSize; d.discarded && blank {
			found.DiscardedBytes += further
		} else if found.DifferentBytes > 0 && further > 0 { // if none of the others has lasted, neither have these
			found.DifferentBytes, outliers[-1] = found.DifferentBytes+further, true
		}
	}
	if ranges = merged(ranges); len(outliers) == 1 && !outliers[-1] {
		found.Outlier = d.s.Members[slices.Collect(maps.Keys(outliers))[0]].Name
	}
	found.Ranges = ranges[:min(len(ranges), maxListed)]
	return found
}
