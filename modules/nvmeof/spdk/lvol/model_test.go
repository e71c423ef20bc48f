package lvol_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

var (
	steps = flag.Int("steps", 400, "steps of TestRandomSequencesKeepTheData")
	seed  = flag.Uint64("seed", 1, "its seed")
)

// expected is what a volume or snapshot must hold.
type expected struct {
	lvol.Volume
	blocks data
}

// model is the data that a rig must have.
type model struct {
	*rig
	random *rand.Rand
	all    []*expected
	step   int
}

const (
	mostVolumes = 8
	largest     = 24 * mib
)

// Volumes are created, written, snapshotted, copied, expanded, discarded and deleted in a seeded order.
// The target is killed between changes and during them.
func TestRandomSequencesKeepTheData(t *testing.T) {
	for _, unmapZeroes := range []bool{false, true} {
		t.Run(fmt.Sprintf("unmap zeroes %t", unmapZeroes), func(t *testing.T) {
			onBoth(t, unmapZeroes, func(r *rig) {
				m := &model{rig: r, random: rand.New(rand.NewPCG(*seed, 0))}
				defer func() { r.Logf("%d steps with seed %d", m.step, *seed) }()
				for ; m.step < *steps; m.step++ {
					m.next()
				}
				m.checkAll()
				if left := r.residue(r.v); len(left) > 0 {
					r.Errorf("free clusters hold %v", left)
				}
			})
		})
	}
}

func (m *model) next() {
	if len(m.all) == 0 || len(m.all) < mostVolumes && m.random.IntN(12) == 0 {
		spec := lvol.Spec{StoreUUID: m.store, Name: m.name(), SizeBytes: (1 + m.random.Uint64N(10)) * mib, Thin: m.random.IntN(2) == 0, Zero: true}
		m.add(spec.SizeBytes, data{}, func() (lvol.Volume, error) { return m.v.Ensure(m.Context(), spec) })
		return
	}
	e := m.all[m.random.IntN(len(m.all))]
	switch n, room := m.random.IntN(100), len(m.all) < mostVolumes; {
	case n < 2:
		m.restart()
		m.checkAll()
	case n < 17:
		m.change(func() error { return m.v.Delete(m.Context(), e.UUID) })
		m.all = slices.DeleteFunc(m.all, func(other *expected) bool { return other == e })
	case n < 37 && room && e.Snapshot:
		m.add(e.SizeBytes, e.blocks, func() (lvol.Volume, error) { return m.v.Copy(m.Context(), e.UUID, m.name()) })
	case n < 37 && room:
		m.add(e.SizeBytes, e.blocks, func() (lvol.Volume, error) { return m.v.Snapshot(m.Context(), e.UUID, m.name()) })
	case e.Snapshot:
		m.holds(e.Volume, e.SizeBytes, e.blocks)
	case n < 52:
		e.SizeBytes = min(largest, e.SizeBytes+(1+m.random.Uint64N(12))*mib)
		m.change(func() error {
			_, err := m.v.Grow(m.Context(), e.UUID, e.SizeBytes)
			return err
		})
		m.holds(e.Volume, e.SizeBytes, e.blocks)
	case n < 62:
		m.discard(e)
	default:
		blocks := data{}
		for range 4 {
			offset := m.random.Uint64N(e.SizeBytes/blockBytes) * blockBytes
			blocks[offset] = fmt.Sprint(m.name(), " at ", offset)
		}
		m.write(e.Volume, blocks)
		maps.Copy(e.blocks, blocks)
	}
}

func (m *model) name() string { return fmt.Sprint("step-", m.step) }

// change runs do; one time in ten the target is killed meanwhile, and do runs again.
func (m *model) change(do func() error) {
	m.Helper()
	if m.random.IntN(10) == 0 {
		if err := m.restartDuring(1+m.random.IntN(7), do); err != nil {
			m.Logf("step %d was cut off: %v", m.step, err)
		}
	}
	m.must(do())
}

func (m *model) add(size uint64, blocks data, create func() (lvol.Volume, error)) {
	m.Helper()
	e := &expected{blocks: maps.Clone(blocks)}
	m.change(func() (err error) {
		e.Volume, err = create()
		return err
	})
	m.holds(e.Volume, size, blocks)
	m.all = append(m.all, e)
}

// discard accepts that a discarded block reads zero or as before, as NVMe does.
func (m *model) discard(e *expected) {
	first := m.random.Uint64N(e.SizeBytes/clusterBytes) * clusterBytes
	m.use(e.Volume, func(c consumer) { m.must(c.Discard(1, first, e.SizeBytes-first)) })
	_, now := m.read(e.Volume)
	maps.DeleteFunc(e.blocks, func(offset uint64, _ string) bool { return offset >= first && now[offset] == "" })
	m.holds(e.Volume, e.SizeBytes, e.blocks)
}

func (m *model) checkAll() {
	m.Helper()
	listed, err := m.v.List(m.Context())
	if m.must(err); len(listed) != len(m.all) {
		m.Fatalf("want %d volumes and snapshots, got %+v", len(m.all), listed)
	}
	for _, e := range m.all {
		m.holds(e.Volume, e.SizeBytes, e.blocks)
	}
}
