package counters

import (
	"errors"
	"io"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const testVolume types.UID = "counters-test"

// machine is what hosts and administrators do to a volume of 4 MiB.
type machine interface {
	// write and discard take one block.
	write(offset int64)
	discard(offset int64)
	// expand doubles the size of the device below the front.
	expand()
	clearRegions()
	stopStatistics()
}

// replica is a volume with a front, on the fake or on the running kernel.
type replica struct {
	machine
	t        *testing.T
	counters *Counters
	device   string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r replica) export() {
	_, err := r.counters.Front(r.t.Context(), testVolume, r.device, func() (Serving, error) { return Serving{}, nil })
	must(r.t, err)
}

func (r replica) begin(id, keep string) {
	counting, err := r.counters.Begin(testVolume, r.device, "cache", v1alpha1.CheckpointRequest{ID: id, Keep: keep})
	must(r.t, err)
	if !counting {
		r.t.Fatal("the writes are not counted")
	}
}

func (r replica) expandAndWrite() {
	r.expand()
	must(r.t, r.counters.Expand(testVolume))
	r.write(6 * mib)
}

// expect checks the answer about the checkpoint "one".
func (r replica) expect(want []v1alpha1.ByteRange, wantErr error) {
	r.t.Helper()
	got, err := r.counters.Unchanged(testVolume, r.device, "cache", "one")
	if !slices.Equal(got, want) || !errors.Is(err, wantErr) {
		r.t.Errorf("unchanged are %v, with the error %v; want %v and %v", got, err, want, wantErr)
	}
}

var allButSecondArea = []v1alpha1.ByteRange{{Length: mib}, {Offset: 2 * mib, Length: 2 * mib}}

// testClearing is the suite for the fake and for the running kernel.
func testClearing(t *testing.T, newReplica func(*testing.T) replica) {
	for name, test := range map[string]func(replica){
		"a write": func(r replica) {
			r.write(mib)
			r.expect(allButSecondArea, nil)
		},
		"a discard": func(r replica) {
			r.discard(mib)
			r.expect(allButSecondArea, nil)
		},
		"a cleared write": func(r replica) {
			r.write(mib)
			r.clearRegions()
			r.expect(nil, errCleared)
		},
		"a cleared discard": func(r replica) {
			r.discard(mib)
			r.clearRegions()
			r.expect(nil, errCleared)
		},
		"more writes after a cleared one": func(r replica) {
			r.write(mib)
			r.clearRegions()
			r.write(0)
			r.write(0)
			r.expect(nil, errCleared)
		},
		"clearing before the first write": func(r replica) {
			r.clearRegions()
			r.write(mib)
			r.expect(allButSecondArea, nil)
		},
		"a repeated request after clearing": func(r replica) {
			r.write(mib)
			r.clearRegions()
			r.begin("one", "")
			r.expect(nil, errCleared)
		},
		"a new table": func(r replica) {
			r.write(mib)
			must(r.t, r.counters.Release(testVolume))
			r.export()
			r.expect(allButSecondArea, nil)
		},
		"clearing before a new table": func(r replica) {
			r.write(mib)
			r.clearRegions()
			must(r.t, r.counters.Release(testVolume))
			r.export()
			r.expect(nil, errCleared)
		},
		"a write beyond the old end, and the next checkpoint": func(r replica) {
			r.write(mib)
			r.expandAndWrite()
			r.begin("two", "one")
			r.expect(allButSecondArea, nil)
		},
		"clearing before an expansion": func(r replica) {
			r.write(mib)
			r.clearRegions()
			r.expandAndWrite()
			r.expect(nil, errCleared)
		},
		"clearing without statistics": func(r replica) {
			r.stopStatistics()
			r.write(mib)
			r.clearRegions()
			got, err := r.counters.Unchanged(testVolume, r.device, "cache", "one")
			// An older kernel goes on with its statistics.
			noticed := errors.Is(err, devmapper.ErrNoStatistics) || errors.Is(err, errCleared)
			if got != nil || !noticed {
				r.t.Errorf("unchanged are %v, with the error %v", got, err)
			}
		},
		"counters of version 0.2.0": func(r replica) {
			r.begin("two", "")
			must(r.t, r.counters.Mapper.AddRegion(frontOf(testVolume), "one@cache", 4*mib))
			r.expect(nil, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReplica(t)
			r.export()
			r.write(3 * mib)
			r.begin("one", "")
			test(r)
		})
	}
}

func fakeReplica(t *testing.T, m *mapper) replica {
	return replica{machine: m, t: t, counters: &Counters{Mapper: m}, device: device}
}

func TestClearedCountersProveNothing(t *testing.T) {
	testClearing(t, func(t *testing.T) replica { return fakeReplica(t, newMapper()) })
}

func TestCountersWithoutABaselineAreRecreated(t *testing.T) {
	m := newMapper()
	r := fakeReplica(t, m)
	r.export()
	m.relabelErr = io.ErrClosedPipe
	counting, err := r.counters.Begin(testVolume, device, "cache", v1alpha1.CheckpointRequest{ID: "one"})
	if counting || !errors.Is(err, m.relabelErr) {
		t.Fatalf("counting is %t, with the error %v", counting, err)
	}
	r.expect(nil, nil)

	m.relabelErr = nil
	r.begin("one", "")
	r.write(mib)
	r.expect(allButSecondArea, nil)
	if len(m.regions) != 1 {
		t.Errorf("there are %d regions", len(m.regions))
	}
}

func TestWritesDuringTheCheckAreNotTakenForClearing(t *testing.T) {
	m := newMapper()
	r := fakeReplica(t, m)
	r.export()
	m.busy = func() { m.write(mib) }
	r.begin("one", "")
	r.expect(allButSecondArea, nil)
}

func TestABurstOfWritesDoesNotHideClearing(t *testing.T) {
	m := newMapper()
	r := fakeReplica(t, m)
	r.export()
	r.begin("one", "")
	r.write(mib)
	r.clearRegions()
	burst := 10
	m.busy = func() {
		if burst > 0 {
			burst--
			m.write(0)
		}
	}
	r.expect(nil, errCleared)
}
