package gpt

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
)

// The clean map lies between the primary table and the first usable block, where no
// partition can be. It is one line of text, padded with zeros:
//
//	DISTORT-CLEAN 1 <CRC-32 of the JSON, in hexadecimal> <JSON>
//
// A drive without a valid one, such as a drive that an older agent prepared or one whose
// map was torn by a power cut, has no region that is known to be clean.
const (
	mapOffset = 512 << 10
	mapBytes  = 64 << 10
	mapMagic  = "DISTORT-CLEAN 1 "
	// maxCleanSpans keeps the map within mapBytes. Spans beyond it are forgotten.
	maxCleanSpans = 1024
)

// cleanMap is what is known about zeros on a drive.
type cleanMap struct {
	// clean are free regions that were zeroed and not handed out since.
	clean extent.Set
	// zeroed are the UUIDs of the partitions that were clean when they were created.
	zeroed []string
}

type cleanMapJSON struct {
	Clean  [][2]int64 `json:"clean"`
	Zeroed []string   `json:"zeroed"`
}

func (c cleanMap) encode() ([]byte, error) {
	doc := cleanMapJSON{Zeroed: c.zeroed}
	for _, s := range c.clean[:min(len(c.clean), maxCleanSpans)] {
		doc.Clean = append(doc.Clean, [2]int64{s.Start, s.End})
	}
	text, err := json.Marshal(doc)
	if err != nil {
		return nil, err
	}
	block := make([]byte, mapBytes)
	copy(block, fmt.Sprintf("%s%08x %s\n", mapMagic, crc32.ChecksumIEEE(text), text))
	return block, nil
}

// decodeCleanMap returns the empty map for anything but a whole one.
func decodeCleanMap(block []byte) cleanMap {
	line, _, _ := bytes.Cut(block, []byte("\n"))
	line, ours := bytes.CutPrefix(line, []byte(mapMagic))
	sum, text, _ := bytes.Cut(line, []byte(" "))
	var doc cleanMapJSON
	if !ours || string(sum) != fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) || json.Unmarshal(text, &doc) != nil {
		return cleanMap{}
	}
	c := cleanMap{zeroed: doc.Zeroed}
	for _, s := range doc.Clean {
		c.clean = c.clean.Plus(extent.Of(s[0], s[1]))
	}
	return c
}

// of returns the map without what the table contradicts: an older agent creates
// partitions without updating it.
func (c cleanMap) of(t table) cleanMap {
	out := cleanMap{clean: c.clean}
	for _, e := range t.entries {
		out.clean = out.clean.Minus(e.span())
		if slices.Contains(c.zeroed, e.UUID) {
			out.zeroed = append(out.zeroed, e.UUID)
		}
	}
	return out
}

func (c cleanMap) equal(other cleanMap) bool {
	return slices.Equal(c.clean, other.clean) && slices.Equal(c.zeroed, other.zeroed)
}

// hasSpaceForMap is false only when somebody has rewritten the table with an earlier first
// usable block, and put a partition there.
func (t table) hasSpaceForMap() bool {
	return !slices.ContainsFunc(t.entries, func(e entry) bool { return e.Start < mapOffset+mapBytes })
}

// readMap reads the map as it is on the drive.
func (m *Manager) readMap(d inventory.Drive, t table) (cleanMap, error) {
	if !t.hasSpaceForMap() {
		return cleanMap{}, nil
	}
	block, err := m.blocks.Read(d.Path, mapOffset, mapBytes)
	if err != nil {
		return cleanMap{}, fmt.Errorf("drive %q: read the map of clean regions: %w", d.Serial, err)
	}
	return decodeCleanMap(block), nil
}

// writeMap replaces the map durably, unless it is the stored one.
func (w *work) writeMap(t table, stored, next cleanMap) error {
	if next.equal(stored) || !t.hasSpaceForMap() {
		return nil
	}
	block, err := next.encode()
	if err == nil {
		err = w.write(mapOffset, block)
	}
	if err != nil {
		return fmt.Errorf("drive %q: write the map of clean regions: %w", w.drive.Serial, err)
	}
	return nil
}
