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
	// intact is true if the replica was equal to the members when the volume was opened, and no pod has had the volume since.
	intact bool
	// absence describes the replica when it was given up, and missed counts the writes since then. Without such
	// counters missed is zero.
	absence record.Absence
	missed  devmapper.Writes
}

// EvidenceOf collects the evidence about the joining replica of a state. counters are those of the gate, read after all
// writes have ended that the replica did not get. They are zero if they cannot be read.
func EvidenceOf(s *record.State, counters devmapper.Writes, hasGate bool) Evidence {
	e := Evidence{size: s.Size, joining: *s.Joining}
	e.intact = !hasGate && slices.Contains(s.Intact, s.Joining.UID)
	if absence, known := s.Absent[s.Joining.UID]; known {
		e.absence, e.missed = absence, counters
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
	case e.intact:
		// An orderly stop: the replica was flushed with the others, and nothing can have been written since.
		return true
	case e.unwritten(chunk, devmapper.Healthy):
		// The gate's counters: the replica had the chunk when it was given up, and no pod has written it since.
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
	harmless := devmapper.FailedRead
	if e.joining.WriteCache == "" {
		harmless = devmapper.FailedWrite // the replica had no cache in which to lose earlier writes
	}
	return e.unwritten(ChunkAt(offset, e.size), harmless)
}

// KnowsMissedWrites reports whether the gate has counted the writes that the replica has missed.
func (e Evidence) KnowsMissedWrites() bool { return e.missed.Area > 0 }

// MissedWrite reports whether the gate has counted a write or a discard near an offset that the replica has missed.
func (e Evidence) MissedWrite(offset int64) bool {
	return e.KnowsMissedWrites() && e.missed.At(offset) > 0
}

// unwritten reports whether the replica still has a chunk as it was when it was given up, and that is still the right data.
// The replica must not have failed in a worse way than harmless.
func (e Evidence) unwritten(chunk v1alpha1.ByteRange, harmless devmapper.Health) bool {
	if !e.KnowsMissedWrites() || e.MissedWrite(chunk.Offset) {
		return false
	}
	keptItsWrites := e.absence.Flushed || e.absence.WriteCache == e.joining.WriteCache
	hadTheChunk := e.absence.Rebuilt == nil || wasCopied(*e.absence.Rebuilt, chunk)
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
	onMember := contains(answers[0].Unchanged, chunk)
	onJoining := baseline.Behind || contains(answers[1].Unchanged, chunk)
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
