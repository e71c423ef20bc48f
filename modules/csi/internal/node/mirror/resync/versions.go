package resync

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
)

// version stands for what one replica has in a block: one of these constants, or else a hash.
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

// versions has the version of one block on each replica.
type versions []version

func (all versions) agree() bool {
	return !slices.ContainsFunc(all, func(v version) bool { return v != all[0] || v == unreadable })
}

// blank reports whether a discard would explain the difference. A drive reads a discarded block as zeros, as ones, or as it was.
func (all versions) blank() bool {
	return slices.DeleteFunc(slices.Clone(all), func(v version) bool { return v == allZeros || v == allOnes }).agree()
}

// outlier returns the index of the replica that is known to be the wrong one: it cannot read the block, or two others agree.
func (all versions) outlier() (index int, known bool) {
	for i, v := range all {
		others := slices.Delete(slices.Clone(all), i, i+1)
		outvoted := len(others) > 1 || v == unreadable
		if outvoted && others.agree() {
			return i, true
		}
	}
	return 0, false
}

// readVersions returns the versions of each block of the chunk at an offset. It fails if a replica can read nothing at all.
func readVersions(replicas []Replica, size, offset int64, buffer []byte) ([]versions, error) {
	chunk := make([]versions, len(buffer)/disk.BlockSize)
	for _, replica := range replicas {
		_, chunkError := replica.Disk.ReadAt(buffer, offset)
		for i := range chunk {
			block := buffer[i*disk.BlockSize:][:disk.BlockSize]
			if chunkError == nil || reads(replica.Disk, block, offset+int64(i)*disk.BlockSize) {
				chunk[i] = append(chunk[i], versionOf(block))
				continue
			}
			if _, err := disk.FindReadable(replica.Disk, size); err != nil {
				return nil, fmt.Errorf("replica %s cannot be read: %w", replica.Name, err)
			}
			chunk[i] = append(chunk[i], unreadable)
		}
	}
	return chunk, nil
}

func reads(d disk.Disk, p []byte, offset int64) bool {
	_, err := d.ReadAt(p, offset)
	return err == nil
}
