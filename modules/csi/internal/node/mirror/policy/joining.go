package policy

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Rebuild is what was observed of a rebuild that is under way.
type Rebuild struct {
	Joining record.Joining
	// Joiner is the leg of the replica that is being rebuilt.
	Joiner Member
	// JobError is why the rebuild's job has failed, or nil.
	JobError error
	// MembersChange is true if the volume gets a new generation. Diverged is true if a failed flush is the cause of that.
	MembersChange, Diverged bool
	// GoingDown is true if the holder's node is shutting down.
	GoingDown bool
}

// Abort is the early end of a rebuild.
type Abort struct {
	// Failure is nil if the rebuild is only interrupted. After a failure, the next attempt comes after a pause.
	Failure error
}

// AbortOf returns nil if the rebuild may go on.
func AbortOf(o *v1alpha1.VolumeMirror, r Rebuild) *Abort {
	switch {
	case r.Diverged:
		return &Abort{errors.New("a replica has failed a flush")}
	case r.MembersChange, r.GoingDown, r.Joining.CopiedByKernel, !IsAttachedAs(o, r.Joining.Leg, v1alpha1.ReplicaSyncing):
		return &Abort{}
	case r.JobError != nil:
		return &Abort{r.JobError}
	case r.Joining.Connected && r.Joiner.Troubled():
		return &Abort{cmp.Or(r.Joiner.Away, errors.New("it has failed a request"))}
	}
	return nil
}

// Mark makes the replica of the aborted rebuild Stale again.
func (a Abort) Mark(r *v1alpha1.Replica, now time.Time) {
	if a.Failure == nil {
		r.Set(v1alpha1.ReplicaStale, "its rebuild was interrupted by a change of the volume", now)
		return
	}
	r.Set(v1alpha1.ReplicaStale, "its rebuild has failed: "+a.Failure.Error(), now)
	r.FailedRebuilds++
	if r.AwaySince == nil {
		r.AwaySince = &metav1.Time{Time: now}
	}
}

// MarkRebuilt makes the replica of a finished rebuild Current.
func MarkRebuilt(o *v1alpha1.VolumeMirror, leg record.Leg, now time.Time) {
	r := o.Status.Replica(leg.Name)
	r.Set(v1alpha1.ReplicaCurrent, "", now)
	r.WriteCache = leg.WriteCache
	if !o.Status.Open && !slices.ContainsFunc(o.Status.Replicas, isMissing) {
		o.Status.Checkpoint = nil // see MarkRecovered and MarkClosed
	}
}

// IsAbsentMember reports whether State.Absent has the joining replica as a member that was given up.
func IsAbsentMember(s *record.State) bool {
	absence, known := s.Absent[s.Joining.UID]
	return known && !absence.Flushed && absence.PartialCopy == nil
}

// BeginJoin makes a leg the joining one of a state, and chooses the evidence that its rebuild may use.
func BeginJoin(s *record.State, leg record.Leg, r *v1alpha1.Replica, checkpoint *v1alpha1.Checkpoint) {
	leg.Params = s.Params
	s.Joining = &record.Joining{Leg: leg}
	if r.Damaged {
		s.Recovered = nil
	}
	absence, known := s.Absent[leg.UID]
	wasEqual := known && absence.PartialCopy == nil
	switch {
	case r.Damaged && wasEqual:
		delete(s.Absent, leg.UID) // no counter has seen the damage
	case !r.Damaged && !wasEqual:
		s.Joining.Baseline = baselineOf(checkpoint, s.Members, leg.Name)
	}
}

// AbsenceOfJoiner describes the replica of an aborted rebuild. helps is false if the description would not help the
// next rebuild, because this one has copied nothing or because the state knows more from earlier.
func AbsenceOfJoiner(s *record.State, joiner Member) (absence record.Absence, helps bool) {
	absence = joiner.Absence()
	absence.PartialCopy = new(s.Joining.Progress)
	if !s.Joined() || absence.PartialCopy.Offset == 0 {
		return absence, false
	}
	earlier, known := s.Absent[joiner.Leg.UID]
	stillValid := known && earlier.Health == devmapper.Healthy && earlier.WriteCache == absence.WriteCache
	coversMore := earlier.PartialCopy == nil || earlier.PartialCopy.Offset > absence.PartialCopy.Offset
	return absence, !stillValid || !coversMore
}

// Sources returns the members in the order in which a rebuild reads them. A member that the last verification has
// found to be wrong comes last. last may be nil.
func Sources(members []record.Leg, last *v1alpha1.Verification) []record.Leg {
	ordered := slices.Clone(members)
	if last == nil {
		return ordered
	}
	if i := slices.IndexFunc(members, func(leg record.Leg) bool { return leg.Name == last.Outlier }); i >= 0 {
		ordered = append(slices.Delete(ordered, i, i+1), members[i])
	}
	return ordered
}

// UnreadableData returns the report of a copy that has reached the end and still lacks some blocks, or nil. The report's
// ID holds only for these blocks, and for a copy between these replicas.
func UnreadableData(s *record.State) *v1alpha1.UnreadableData {
	const listed = 64
	p := s.Joining.Progress
	if p.Offset < s.Size || len(p.Unreadable) == 0 {
		return nil
	}
	sum := sha256.Sum256(fmt.Append(nil, s.Members[0].UID, s.Joining.UID, p.Unreadable))
	report := &v1alpha1.UnreadableData{ID: hex.EncodeToString(sum[:8]), Ranges: slices.Clone(p.Unreadable[:min(len(p.Unreadable), listed)])}
	for _, r := range p.Unreadable {
		report.Bytes += r.Length
	}
	return report
}
