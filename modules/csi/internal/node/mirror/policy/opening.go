package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// IsAdmitted reports whether the holder has access to enough replicas to open it.
// That is so when it is admitted to a Current replica, and to each other one that is not away.
func IsAdmitted(o *v1alpha1.VolumeMirror) bool {
	current := o.Status.In(v1alpha1.ReplicaCurrent)
	admitted := func(r *v1alpha1.Replica) bool { return r.Granted }
	pending := func(r *v1alpha1.Replica) bool { return !r.Granted && r.AwaySince == nil }
	return slices.ContainsFunc(current, admitted) && !slices.ContainsFunc(current, pending)
}

// MustRecover reports whether a node without a pod must first do what the next pod's node would: go on with one replica,
// and have the others rebuilt. After a holder's crash the replicas may differ in writes that were never acknowledged,
// and a comparison would take those for damage.
func MustRecover(o *v1alpha1.VolumeMirror) bool {
	return o.Status.Open && !o.Status.Holder.Published && o.AwaitsVerification()
}

// CheckRecovery returns why a node without a pod must not choose among the replicas that it has reached, or nil. No pod
// waits for it, so it does not risk overwriting the better replica.
func CheckRecovery(o *v1alpha1.VolumeMirror, reached []record.Leg) error {
	const crashed = "the last pod's node has not stopped the volume in order"
	for _, r := range o.Status.In(v1alpha1.ReplicaCurrent) {
		if !record.Has(reached, r.Name) {
			return fmt.Errorf("%s, and replica %s cannot be reached", crashed, r.Name)
		}
	}
	last := cmp.Or(o.Status.Verification, &v1alpha1.Verification{})
	if len(reached) > 1 && last.DifferentBytes > 0 && last.Outlier == "" {
		return fmt.Errorf("%s, and it is not known which replica is right; repair the volume first", crashed)
	}
	return nil
}

// FirstMembers chooses among the Current replicas that the node has reached, which are in the order of NearestFirst.
// After a stop that was not in order, it chooses only one: the replicas may differ in writes that were in flight,
// and reads must not alternate between them.
func FirstMembers(o *v1alpha1.VolumeMirror, reached []record.Leg) []record.Leg {
	if !o.Status.Open {
		return reached
	}
	return []record.Leg{survivor(o, reached)}
}

// survivor avoids, in this order: the replica that a comparison has found wrong; one that has lost the write cache which
// the last holder wrote to; and the holder's own if the holder itself has crashed, because that has lost its counters.
func survivor(o *v1alpha1.VolumeMirror, reached []record.Leg) record.Leg {
	lostCache := func(leg record.Leg) bool { return mayHaveLostCache(o, leg) }
	knownWrong := func(leg record.Leg) bool {
		return o.Status.Verification != nil && o.Status.Verification.Outlier == leg.Name
	}
	holder, checkpoint := o.Status.Holder, o.Status.Checkpoint
	crashed := checkpoint != nil && strings.HasPrefix(checkpoint.ID, holder.ID)
	lostCounters := func(leg record.Leg) bool { return crashed && leg.Node == holder.NodeID }

	candidates := avoiding(reached, knownWrong)
	candidates = avoiding(candidates, lostCache)
	return avoiding(candidates, lostCounters)[0]
}

func mayHaveLostCache(o *v1alpha1.VolumeMirror, leg record.Leg) bool {
	recorded := o.Status.Replica(leg.Name).WriteCache
	if leg.WriteCache == "" {
		return recorded != "" // nothing says how that cache has ended
	}
	return !v1alpha1.WriteCacheContinues(leg.WriteCache, recorded)
}

// CountLostCache comes before MarkOpen. The pods of a second node outlive a holder, and must learn if the volume goes on
// without the writes that they have not flushed.
func CountLostCache(o *v1alpha1.VolumeMirror, members []record.Leg) {
	if o.GetAccessMode() == v1alpha1.ReadWriteMany && o.Status.Open && mayHaveLostCache(o, members[0]) {
		o.Status.LostCaches++
	}
}

// avoiding returns the legs for which bad is false, or all of them if there is no such leg.
func avoiding(all []record.Leg, bad func(record.Leg) bool) []record.Leg {
	if good := slices.DeleteFunc(slices.Clone(all), bad); len(good) > 0 {
		return good
	}
	return all
}

// IntactBeside describes the replicas that pods start without, and that have the same data as the reached ones, all of it
// durable. The key is the replica's UID.
func IntactBeside(o *v1alpha1.VolumeMirror, reached []record.Leg) map[string]record.Absence {
	if o.Status.Open || !o.Status.Holder.Published {
		return nil
	}
	intact := map[string]record.Absence{}
	for _, r := range o.Status.Replicas {
		unreached := r.State == v1alpha1.ReplicaCurrent && !record.Has(reached, r.Name)
		if r.Intact || unreached {
			intact[string(r.UID)] = record.Absence{Flushed: true}
		}
	}
	return intact
}

// RecoveredBeside returns the value of record.State.Recovered. It leaves out a replica that a comparison has found wrong.
func RecoveredBeside(o *v1alpha1.VolumeMirror, members, reached []record.Leg) (uids []string) {
	if o.Status.Holder.Published {
		return nil
	}
	last := cmp.Or(o.Status.Verification, &v1alpha1.Verification{})
	for _, leg := range reached {
		if !record.Has(members, leg.Name) && leg.Name != last.Outlier {
			uids = append(uids, leg.UID)
		}
	}
	return uids
}

// MarkOpen changes a status to say that writes begin, and that only the members get them.
func MarkOpen(status *v1alpha1.VolumeMirrorStatus, members, reached []record.Leg, now time.Time) {
	for i := range status.Replicas {
		r := &status.Replicas[i]
		couldBecomeCurrent := r.State == v1alpha1.ReplicaSyncing || r.State == v1alpha1.ReplicaStale && r.Intact
		switch {
		case record.Has(members, r.Name):
		case record.Has(reached, r.Name):
			r.Set(v1alpha1.ReplicaStale, "the volume was not stopped in order", now)
		case r.State == v1alpha1.ReplicaCurrent, couldBecomeCurrent:
			r.Set(v1alpha1.ReplicaStale, "node "+status.Holder.NodeID+" started the volume without it", now)
		}
	}
	for _, leg := range members {
		status.Replica(leg.Name).WriteCache = leg.WriteCache
	}
	if status.Open {
		status.NoDiscards = false // the last holder has not said whether its pods discarded anything
	}
	status.Open = true
	status.NeedsRestart = false
	status.Unstaged = false
}

// MarkRecovered follows MarkOpen on a node without a pod, when the only member is flushed. The volume then counts as
// stopped in order. Its checkpoint stays for the rebuilds of the other replicas.
func MarkRecovered(status *v1alpha1.VolumeMirrorStatus) { status.Open = false }

// MarkClosed changes a status to say that the Current replicas are equal, and have all their data durably. discarded is
// true if pods may have discarded blocks since the volume was opened.
func MarkClosed(status *v1alpha1.VolumeMirrorStatus, discarded bool) {
	if discarded {
		status.NoDiscards = false
	}
	status.Open = false
	status.Checkpoint = nil // no counter sees what an administrator repairs on a storage node
}
