package lvm

import (
	"bytes"
	"os"
	"slices"
)

// Reading the metadata takes as long as creating a volume. So it is kept with the header of the drive's
// metadata area, which has the place and checksum of the current text, and is reused while the drive has
// that header. Listings always ask LVM.

// cached is metadata that nobody modifies.
type cached struct {
	header []byte
	*metadata
}

const (
	headerMagic         = " LVM2 x[5A%r0N*>"
	magicAt, locationAt = 4, 40
	locationBytes       = 24
)

// header reads that of the metadata area; nil if it is not intact.
func (s *session) header() []byte {
	block, err := s.Blocks.Read(s.drive.Path, int64(os.Getpagesize()), 4096)
	if err != nil || !bytes.HasPrefix(block[magicAt:], []byte(headerMagic)) {
		return nil
	}
	return block[:512]
}

// neverCommitted reports whether the header is intact and points to nothing. vgcreate leaves that when
// it is killed after it has marked the label. Damage does not look so.
func (s *session) neverCommitted() bool {
	header := s.header()
	return header != nil && bytes.HasPrefix(header[locationAt:], make([]byte, locationBytes))
}

// recall returns the cached metadata if it is current, else nil.
func (s *session) recall() *metadata {
	var c cached
	s.state(s.drive.Serial, func(d *driveState) { c = d.cached })
	if c.header == nil || !bytes.Equal(c.header, s.header()) {
		return nil
	}
	return c.metadata
}

// remember keeps what the drive has while it has this header.
func (s *session) remember(header []byte, m *metadata) {
	s.state(s.drive.Serial, func(d *driveState) { d.cached = cached{header, m} })
}

// added is the metadata after the creation of a volume.
func (m *metadata) added(v volume) *metadata {
	next := *m
	next.volumes, next.free = append(slices.Clone(m.volumes), v), m.free.Minus(v.extents...)
	return &next
}

// removed is the metadata after its removal.
func (m *metadata) removed(v volume) *metadata {
	next := *m
	next.volumes, next.free = slices.DeleteFunc(slices.Clone(m.volumes), func(o volume) bool { return o.name == v.name }), m.free.Plus(v.extents...)
	return &next
}
