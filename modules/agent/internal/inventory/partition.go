package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Partition is a partition of a drive as the kernel knows it, which may differ
// from the table on the medium.
type Partition struct {
	Number     int
	Name       string // nvme0n1p1
	Path       string // device node
	Dev        DevNum
	StartBytes int64
	SizeBytes  int64
}

// Partitions returns the kernel's partitions of the block device with this
// kernel name, by number.
func (r *Reader) Partitions(device string, numbers ...int) ([]Partition, error) {
	if !blockName.MatchString(device) {
		return nil, fmt.Errorf("block device name %q: must match %s", device, blockName)
	}
	dir := r.sys("block", device)
	names, err := partitionNames(dir, device, numbers)
	if err != nil {
		return nil, fmt.Errorf("list partitions of %s: %w", device, err)
	}
	var out []Partition
	for _, name := range names {
		p, err := r.readPartition(dir, name)
		if errors.Is(err, fs.ErrNotExist) {
			continue // not a partition, or gone while we looked
		}
		if err != nil {
			return nil, fmt.Errorf("read partition %s: %w", name, err)
		}
		out = append(out, p)
	}
	slices.SortFunc(out, func(a, b Partition) int { return a.Number - b.Number })
	return out, nil
}

// partitionNames returns the names that the partitions of these numbers would have, or else
// those that may be partitions.
func partitionNames(dir, device string, numbers []int) (names []string, err error) {
	if len(numbers) == 0 {
		entries, err := os.ReadDir(dir)
		for _, e := range entries {
			if strings.HasPrefix(e.Name(), device) {
				names = append(names, e.Name())
			}
		}
		return names, err
	}
	prefix := device
	if unicode.IsDigit(rune(device[len(device)-1])) {
		prefix += "p"
	}
	for _, n := range numbers {
		names = append(names, prefix+strconv.Itoa(n))
	}
	_, err = os.Stat(dir)
	return names, err
}

func (r *Reader) readPartition(dir, name string) (Partition, error) {
	number, err := readInt(dir, name, "partition")
	if err != nil {
		return Partition{}, err
	}
	start, err := readInt(dir, name, "start")
	if err != nil {
		return Partition{}, err
	}
	size, err := readInt(dir, name, "size")
	if err != nil {
		return Partition{}, err
	}
	dev, err := readDevNum(dir, name, "dev")
	if err != nil {
		return Partition{}, err
	}
	return Partition{
		Number: int(number), Name: name, Path: filepath.Join(r.roots.Dev, name), Dev: dev,
		StartBytes: start * SectorBytes, SizeBytes: size * SectorBytes,
	}, nil
}
