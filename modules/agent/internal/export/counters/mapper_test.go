package counters

import (
	"context"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
)

const (
	mib, block, sector = 1 << 20, 4096, 512
	frontNode, device  = "/dev/dm-0", "/dev/nvme0n1p1"
)

// mapper has one mapping at most, over devices of one size.
type mapper struct {
	name, below  string
	size, mapped int64
	regions      []*region
	lastID       int
	// total is the number of written sectors in the mapping's statistics, which are off if unaccounted is set.
	total       uint64
	unaccounted bool
	// relabelErr fails Relabel.
	relabelErr error
	// busy is called before and after each read of a counter. It may be nil.
	busy func()
}

type region struct {
	devmapper.Region
	writes devmapper.Writes
}

func newMapper() *mapper { return &mapper{size: 4 * mib} }

func (m *mapper) Find(name string) (devmapper.Device, bool, error) {
	return devmapper.Device{Path: frontNode, SizeBytes: m.mapped, Below: strings.Fields(m.below)}, name == m.name, nil
}
func (m *mapper) NameOf(node string) string    { return map[string]string{frontNode: m.name}[node] }
func (m *mapper) SizeOf(string) (int64, error) { return m.size, nil }
func (m *mapper) Below(string) string          { return m.below }

func (m *mapper) Map(name, below string, size int64) error {
	m.name, m.below, m.mapped = name, below, size
	return nil
}

func (m *mapper) Remove(context.Context, string) error {
	m.regions, m.total = nil, 0
	return m.Map("", "", 0)
}

func (m *mapper) Regions(name string) (all []devmapper.Region, _ error) {
	if name != m.name {
		return nil, unix.ENXIO
	}
	for _, r := range m.regions {
		all = append(all, r.Region)
	}
	return all, nil
}

func (m *mapper) AddRegion(_, label string, size int64) error {
	m.lastID++
	m.regions = append(m.regions, &region{
		Region: devmapper.Region{ID: m.lastID, Size: size, Area: mib, Label: label},
		writes: devmapper.Writes{Areas: make([]bool, size/mib)},
	})
	return nil
}

func (m *mapper) region(r devmapper.Region) *region {
	return m.regions[slices.IndexFunc(m.regions, func(other *region) bool { return other.ID == r.ID })]
}

func (m *mapper) Relabel(_ string, r devmapper.Region, label string) error {
	if m.relabelErr != nil {
		return m.relabelErr
	}
	m.region(r).Label = label
	return nil
}

func (m *mapper) DeleteRegion(_ string, r devmapper.Region) error {
	m.regions = slices.DeleteFunc(m.regions, func(other *region) bool { return other.ID == r.ID })
	return nil
}

func (m *mapper) Written(_ string, r devmapper.Region) (devmapper.Writes, error) {
	m.work()
	defer m.work()
	writes := m.region(r).writes
	writes.Areas = slices.Clone(writes.Areas)
	return writes, nil
}

func (m *mapper) TotalWritten(string) (uint64, error) {
	m.work()
	defer m.work()
	if m.unaccounted {
		return 0, devmapper.ErrNoStatistics
	}
	return m.total, nil
}

func (m *mapper) work() {
	if m.busy != nil {
		m.busy()
	}
}

func (m *mapper) write(offset int64) {
	if !m.unaccounted {
		m.total += block / sector
	}
	for _, r := range m.regions {
		r.writes.Sectors += block / sector
		if offset < r.Size {
			r.writes.Areas[offset/r.Area] = true
		}
	}
}

func (m *mapper) discard(offset int64) { m.write(offset) }

func (m *mapper) expand() { m.size *= 2 }

func (m *mapper) stopStatistics() { m.unaccounted = true }

func (m *mapper) clearRegions() {
	for _, r := range m.regions {
		r.writes.Sectors = 0
		clear(r.writes.Areas)
	}
}
