package policy

import (
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// MayOpenForJob reports whether a node that holds a volume without a pod has access to enough replicas to open it.
// That is so when it is admitted to a Current replica, and to each other one that is not away.
func MayOpenForJob(o *v1alpha1.VolumeMirror) bool {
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

// FirstMembers chooses among the Current replicas that the node has reached, which are in the order of NearestFirst.
// After a stop that was not in order, it chooses only one: the replicas may differ in writes that were in flight,
// and reads must not alternate between them.
func FirstMembers(o *v1alpha1.VolumeMirror, reached []record.Leg) []record.Leg {
	if !o.Status.Open {
		return reached
	}
	return []record.Leg{survivor(o, reached)}
}

// survivor prefers a replica that still has the write cache which the last holder wrote to. Among those it avoids the
// holder's own replica if the holder itself has crashed, because that replica has lost its counters.
func survivor(o *v1alpha1.VolumeMirror, reached []record.Leg) record.Leg {
	mayHaveLostCache := func(leg record.Leg) bool {
		recorded := o.Status.Replica(leg.Name).WriteCache
		return recorded != "" && recorded != leg.WriteCache
	}
	candidates := slices.DeleteFunc(slices.Clone(reached), mayHaveLostCache)
	if len(candidates) == 0 {
		candidates = reached
	}
	holder, checkpoint := o.Status.Holder, o.Status.Checkpoint
	crashed := checkpoint != nil && strings.HasPrefix(checkpoint.ID, holder.ID)
	onOtherNode := func(leg record.Leg) bool { return leg.Node != holder.NodeID }
	if i := slices.IndexFunc(candidates, onOtherNode); crashed && i >= 0 {
		return candidates[i]
	}
	return candidates[0]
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
