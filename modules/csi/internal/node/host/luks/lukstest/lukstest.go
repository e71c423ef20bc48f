// Package lukstest has the headers and mappings of a host in memory.
package lukstest

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
)

const major = 253

// Header is that of a medium.
type Header struct {
	Passphrase string
	Zeroed     int64
	Unfinished bool
	// Formats counts the volume keys that it has had.
	Formats int
}

// Host stands in for luks.Linux. The zero value has nothing, and takes a device's path for its medium.
type Host struct {
	// Medium, when set, names what a device holds; Written is told when that is no longer blank.
	Medium  func(device string) string
	Written func(medium string)
	// Fault, when set, is asked before and, with " done" added, after each effect. An error is the call's answer.
	Fault func(op string) error

	mu       sync.Mutex
	headers  map[string]Header
	mappings []luks.Mapping
	media    map[string]string // by the path of a mapping
}

var _ luks.Host = (*Host)(nil)

func (h *Host) medium(v luks.Volume) string {
	if h.Medium == nil {
		return v.Device
	}
	return h.Medium(v.Device)
}

// Header returns that of a medium; zero without one.
func (h *Host) Header(medium string) Header {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.headers[medium]
}

// Resolve finds the mapping at a path, and its medium.
func (h *Host) Resolve(path string) (m luks.Mapping, medium string, found bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := h.index(path); i >= 0 {
		return h.mappings[i], h.media[path], true
	}
	return m, "", false
}

func (h *Host) index(path string) int {
	return slices.IndexFunc(h.mappings, func(m luks.Mapping) bool { return m.Path == path })
}

func (h *Host) around(op string, effect func() error) error {
	if h.Fault != nil {
		if err := h.Fault(op); err != nil {
			return err
		}
	}
	h.mu.Lock()
	if h.headers == nil {
		h.headers, h.media = map[string]Header{}, map[string]string{}
	}
	err := effect()
	h.mu.Unlock()
	if err == nil && h.Fault != nil {
		return h.Fault(op + " done")
	}
	return err
}

func (h *Host) change(op string, v luks.Volume, do func(*Header) error) error {
	medium := h.medium(v)
	return h.around(op, func() error {
		header := h.headers[medium]
		err := do(&header)
		h.headers[medium] = header
		return err
	})
}

func (h Header) opens(p luks.Passphrase) error {
	switch {
	case h.Formats == 0, h.Unfinished:
		return luks.ErrHeader
	case h.Passphrase != p.Reveal():
		return luks.ErrPassphrase
	}
	return nil
}

// add takes the lowest free number, as the kernel does.
func (h *Host) add(m luks.Mapping) (luks.Mapping, error) {
	if slices.ContainsFunc(h.mappings, func(o luks.Mapping) bool {
		return o.Owner == m.Owner && o.Backing == m.Backing && o.Scratch == m.Scratch
	}) {
		return m, unix.EBUSY
	}
	for minor := uint32(0); ; minor++ {
		if m.Number, m.Path = (blockdev.Number{Major: major, Minor: minor}), fmt.Sprint("/dev/dm-", minor); h.index(m.Path) < 0 {
			h.mappings = append(h.mappings, m)
			return m, nil
		}
	}
}

// Unfinished implements luks.Host.
func (h *Host) Unfinished(v luks.Volume) (bool, error) { return h.Header(h.medium(v)).Unfinished, nil }

// Format implements luks.Host.
func (h *Host) Format(_ context.Context, v luks.Volume, p luks.Passphrase, raw bool) error {
	medium := h.medium(v)
	err := h.change("begin header", v, func(header *Header) error {
		header.Unfinished = true
		if h.Written != nil {
			h.Written(medium)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return h.change("end header", v, func(header *Header) error {
		*header = Header{Passphrase: p.Reveal(), Formats: header.Formats + 1}
		if !raw {
			header.Zeroed = luks.NotZeroed
		}
		return nil
	})
}

// Open implements luks.Host.
func (h *Host) Open(_ context.Context, v luks.Volume, p luks.Passphrase) (m luks.Mapping, err error) {
	medium := h.medium(v)
	err = h.change("unlock", v, func(header *Header) (err error) {
		if err = header.opens(p); err == nil {
			m, err = h.add(luks.Mapping{Owner: v.Owner, Backing: v.Number, Size: v.Size - luks.HeaderSize})
			h.media[m.Path] = medium
		}
		return err
	})
	return m, err
}

// Reopen implements luks.Host.
func (h *Host) Reopen(_ context.Context, v luks.Volume, like luks.Mapping) (m luks.Mapping, err error) {
	medium := h.medium(v)
	err = h.around("reopen", func() (err error) {
		if h.index(like.Path) < 0 {
			return unix.ENXIO
		}
		m, err = h.add(luks.Mapping{Owner: v.Owner, Backing: v.Number, Size: v.Size - luks.HeaderSize})
		h.media[m.Path] = medium
		return err
	})
	return m, err
}

// ChangePassphrase implements luks.Host.
func (h *Host) ChangePassphrase(_ context.Context, v luks.Volume, from, to luks.Passphrase) error {
	return h.change("change passphrase", v, func(header *Header) error {
		err := header.opens(from)
		if err == nil {
			header.Passphrase = to.Reveal()
		}
		return err
	})
}

// Zeroed implements luks.Host.
func (h *Host) Zeroed(_ context.Context, v luks.Volume) (int64, error) {
	return h.Header(h.medium(v)).Zeroed, nil
}

// Zero implements luks.Host. It refuses to leave a gap, or to zero twice what a pod may have written.
func (h *Host) Zero(ctx context.Context, v luks.Volume, m luks.Mapping, from, to int64) error {
	m.Scratch, m.Size = true, to
	if err := h.around("zero", func() (err error) { m, err = h.add(m); return err }); err != nil {
		return err
	}
	if err := h.Close(ctx, m); err != nil {
		return err
	}
	return h.change("record zeros", v, func(header *Header) error {
		if header.Zeroed != from {
			return fmt.Errorf("zeroed from %d, where %d are recorded", from, header.Zeroed)
		}
		header.Zeroed = to
		return nil
	})
}

// Resize implements luks.Host.
func (h *Host) Resize(_ context.Context, m luks.Mapping, size int64) error {
	return h.around("resize mapping", func() error {
		h.mappings[h.index(m.Path)].Size = size
		return nil
	})
}

// List implements luks.Host.
func (h *Host) List(owner string) ([]luks.Mapping, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.mappings), func(m luks.Mapping) bool { return owner != "" && m.Owner != owner }), nil
}

// Close implements luks.Host.
func (h *Host) Close(_ context.Context, m luks.Mapping) error {
	return h.around("close mapping", func() error {
		h.mappings = slices.DeleteFunc(h.mappings, func(o luks.Mapping) bool { return o.Path == m.Path })
		return nil
	})
}
