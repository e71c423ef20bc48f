package policy

import (
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// facts are what a rebuild of a volume with four chunks can know.
type facts struct {
	state    *record.State
	counters devmapper.Writes
	answers  []v1alpha1.Holes
}

func chunks(from, to int64) []v1alpha1.ByteRange {
	return []v1alpha1.ByteRange{{Offset: from * record.ChunkSize, Length: (to - from) * record.ChunkSize}}
}

// absent makes the replica one that was given up, after which chunk 1 was written.
func (f *facts) absent(a record.Absence) {
	f.state.Absent = map[string]record.Absence{"b": a}
	f.counters = devmapper.Writes{Area: record.ChunkSize, Counts: []uint64{0, 1, 0, 0}, Uncounted: 8192}
	f.state.Uncounted = new(int64(8192))
}

// checkpointed gives the replica a checkpoint with chunk 0 busy. Then chunk 3 was written on the member, and 2 and 3 on the replica.
func (f *facts) checkpointed() {
	f.state.Joining.Baseline = &record.Baseline{Busy: chunks(0, 1)}
	f.answers = []v1alpha1.Holes{{Unchanged: chunks(0, 3)}, {Unchanged: chunks(0, 2)}}
}

func TestWhatACopyMaySkip(t *testing.T) {
	for name, c := range map[string]struct {
		given func(*facts)
		// want has "c" for each chunk that is compared, and "-" for each that is skipped.
		want string
	}{
		"no evidence":    {func(*facts) {}, "cccc"},
		"saved progress": {func(f *facts) { f.state.Joining.Progress.Offset = 2 * record.ChunkSize }, "--cc"},

		"the gate's counters":        {func(f *facts) { f.absent(record.Absence{}) }, "-c--"},
		"counters of another one":    {func(f *facts) { f.absent(record.Absence{}); f.state.Joining.UID = "c" }, "cccc"},
		"counters that are gone":     {func(f *facts) { f.absent(record.Absence{}); f.counters = devmapper.Writes{} }, "cccc"},
		"counters that were cleared": {func(f *facts) { f.absent(record.Absence{}); f.counters.Uncounted += 4096 }, "cccc"},
		"counters without a proof":   {func(f *facts) { f.absent(record.Absence{}); f.state.Uncounted = nil }, "cccc"},
		"an orderly stop, and no pod has had the volume since": {
			func(f *facts) {
				f.state.Absent = map[string]record.Absence{"b": {Flushed: true}}
				f.state.Published, f.state.Generation, f.state.MinCurrent = true, 1, 2
			},
			"----",
		},
		"a replica that had errors": {func(f *facts) { f.absent(record.Absence{Health: devmapper.FailedRead}) }, "cccc"},
		"a lost write cache":        {func(f *facts) { f.absent(record.Absence{WriteCache: "earlier"}) }, "cccc"},
		"an orderly stop":           {func(f *facts) { f.absent(record.Absence{WriteCache: "earlier", Flushed: true}) }, "-c--"},
		"an interrupted rebuild": {
			func(f *facts) { f.absent(record.Absence{PartialCopy: &record.Progress{Offset: 3 * record.ChunkSize}}) }, "-c-c",
		},
		"an interrupted rebuild with a bad block": {
			func(f *facts) {
				bad := []v1alpha1.ByteRange{{Offset: 3*record.ChunkSize - 512, Length: 512}}
				f.absent(record.Absence{PartialCopy: &record.Progress{Offset: 4 * record.ChunkSize, Unreadable: bad}})
			},
			"-cc-",
		},

		"holes": {func(f *facts) { f.answers = []v1alpha1.Holes{{Ranges: chunks(0, 3)}, {Ranges: chunks(1, 4)}} }, "c--c"},

		"a checkpoint":                 {(*facts).checkpointed, "c-cc"},
		"a checkpoint without answers": {func(f *facts) { f.checkpointed(); f.answers = nil }, "cccc"},
		"a checkpoint without counters on the replica": {
			func(f *facts) { f.checkpointed(); f.answers[1].Unchanged = nil }, "cccc",
		},
		"a replica that is only behind needs no counters": {
			func(f *facts) { f.checkpointed(); f.answers[1].Unchanged, f.state.Joining.Baseline.Behind = nil, true }, "c--c",
		},
		"answers without a checkpoint": {func(f *facts) { f.checkpointed(); f.state.Joining.Baseline = nil }, "cccc"},
	} {
		f := &facts{state: &record.State{Size: 4 * record.ChunkSize, Joining: &record.Joining{Leg: record.Leg{UID: "b"}}}}
		c.given(f)
		evidence, got := EvidenceOf(f.state, f.counters), ""
		for offset := int64(0); offset < f.state.Size; offset += record.ChunkSize {
			if evidence.MaySkip(offset, f.answers) {
				got += "-"
			} else {
				got += "c"
			}
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
