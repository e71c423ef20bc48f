package policy

import (
	"slices"
	"sort"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Evidence is what a rebuild knows about its replica without reading it.
type Evidence struct {
	size    int64
	joining record.Joining
	// absence describes the replica when it was given up, and missed counts the writes since then. Without such
	// counters missed is zero.
	absence record.Absence
	missed  devmapper.Writes
	// recovered is true for a replica of record.State.Recovered.
	recovered bool
}

// EvidenceOf collects the evidence about the joining replica of a state. counters are those of the gate, read while no
// write was in flight. They are zero if they cannot be read. They count only if they prove that they have lost no write.
func EvidenceOf(s *record.State, counters devmapper.Writes) Evidence {
	e := Evidence{size: s.Size, joining: *s.Joining, recovered: slices.Contains(s.Recovered, s.Joining.UID)}
	absence, known := s.Absent[s.Joining.UID]
	if !known {
		return e
	}
	e.absence = absence
	switch {
	case s.Generation == 1 && s.PodsWait():
		// The volume has had too few members from the start, so it has no gate and no pod has written.
		e.missed = devmapper.Writes{Area: s.Size, Counts: []uint64{0}}
	case s.Uncounted != nil && *s.Uncounted == counters.Uncounted:
		e.missed = counters
	}
	return e
}

// MaySkip reports whether the chunk at an offset is known to be equal on the members and on the joining replica. A
// copy compares every other chunk. answers are those of the storage nodes of the source and of the joining replica,
// in this order, or nil if they have not arrived.
func (e Evidence) MaySkip(offset int64, answers []v1alpha1.Holes) bool {
	chunk := ChunkAt(offset, e.size)
	switch {
	case offset < e.joining.Progress.Offset:
		// Saved progress: this rebuild has copied the chunk, and the replica has got every write since.
		return true
	case e.stillHasChunk(chunk, devmapper.Healthy):
		// The gate's counters: no pod has written the chunk since the replica was given up, and the replica has had no
		// error and has kept its write cache. For an intact replica, which was flushed with the others at an orderly
		// stop, they count from the volume's next start.
		return true
	case EmptyInAll(chunk, answers):
		// Holes: neither replica has data there.
		return true
	}
	// A checkpoint: the replicas were equal then, and neither storage node has counted a write since.
	return e.unchangedSinceCheckpoint(chunk, answers)
}

// HasBlock reports whether the joining replica is known to have the right data at an offset that no member can read.
func (e Evidence) HasBlock(offset int64) bool {
	if e.recovered {
		return true
	}
	harmless := devmapper.FailedRead
	if e.joining.WriteCache == "" {
		harmless = devmapper.FailedWrite // the replica had no cache in which to lose earlier writes
	}
	return e.stillHasChunk(ChunkAt(offset, e.size), harmless)
}

// KnowsMissedWrites reports whether the gate has counted the writes that the replica has missed.
func (e Evidence) KnowsMissedWrites() bool { return e.missed.Area > 0 }

// MissedWrite reports whether the gate has counted a write or a discard near an offset that the replica has missed.
func (e Evidence) MissedWrite(offset int64) bool {
	return e.KnowsMissedWrites() && e.missed.At(offset) > 0
}

// stillHasChunk reports whether the replica still has a chunk as it was when it was given up, and that is still the right data.
// The replica must not have failed in a worse way than harmless.
func (e Evidence) stillHasChunk(chunk v1alpha1.ByteRange, harmless devmapper.Health) bool {
	if !e.KnowsMissedWrites() || e.MissedWrite(chunk.Offset) {
		return false
	}
	keptItsWrites := e.absence.Flushed || e.absence.WriteCache == e.joining.WriteCache
	hadTheChunk := e.absence.PartialCopy == nil || wasCopied(*e.absence.PartialCopy, chunk)
	return e.absence.Health <= harmless && keptItsWrites && hadTheChunk
}

func wasCopied(p record.Progress, chunk v1alpha1.ByteRange) bool {
	return chunk.Offset < p.Offset && !overlaps(p.Unreadable, chunk)
}

func (e Evidence) unchangedSinceCheckpoint(chunk v1alpha1.ByteRange, answers []v1alpha1.Holes) bool {
	baseline := e.joining.Baseline
	if baseline == nil || answers == nil {
		return false
	}
	ofMember, ofJoining := answers[0], answers[1]
	onMember := contains(ofMember.Unchanged, chunk)
	onJoining := baseline.Behind || contains(ofJoining.Unchanged, chunk)
	return onMember && onJoining && !overlaps(baseline.Busy, chunk)
}

// EmptyInAll reports whether each storage node has answered that its replica has no data in a chunk. The replicas are
// then equal there, since whatever pods write after the question goes to all of them.
func EmptyInAll(chunk v1alpha1.ByteRange, answers []v1alpha1.Holes) bool {
	hasData := func(answer v1alpha1.Holes) bool { return !contains(answer.Ranges, chunk) }
	return answers != nil && !slices.ContainsFunc(answers, hasData)
}

// ChunkAt returns the chunk that contains an offset. The last chunk of a volume may be short.
func ChunkAt(offset, size int64) v1alpha1.ByteRange {
	start := offset / record.ChunkSize * record.ChunkSize
	return v1alpha1.ByteRange{Offset: start, Length: min(record.ChunkSize, size-start)}
}

// contains reports whether one of the sorted ranges contains the whole chunk.
func contains(sorted []v1alpha1.ByteRange, chunk v1alpha1.ByteRange) bool {
	i := sort.Search(len(sorted), func(i int) bool { return sorted[i].Offset > chunk.Offset }) - 1
	return i >= 0 && chunk.Offset+chunk.Length <= sorted[i].Offset+sorted[i].Length
}

func overlaps(ranges []v1alpha1.ByteRange, chunk v1alpha1.ByteRange) bool {
	return slices.ContainsFunc(ranges, func(r v1alpha1.ByteRange) bool {
		return r.Offset < chunk.Offset+chunk.Length && chunk.Offset < r.Offset+r.Length
	})
}
