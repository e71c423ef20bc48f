package mirror

import (
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// failoverTime is how long after its last failover a node may still be releasing the I/O of its volumes.
	failoverTime = 5 * time.Second
	// nextFailoverTime is how long the next failover is waited for, if several volumes have failed over and others have not.
	nextFailoverTime = 15 * time.Second
)

// untilFailoversEnd returns how long the manager postpones all work on a mirror, even the fence, after the holder has given
// up a replica. When a storage node fails, a holder may fail over many volumes. The fences, attachments and rebuilds of the
// first volumes would take CPU time of the holder and of the API server from the volumes whose pods still wait.
func (r *Reconciler) untilFailoversEnd(ctx context.Context, m *v1alpha1.VolumeMirror) (time.Duration, error) {
	i := slices.IndexFunc(m.Status.Replicas, justGivenUp)
	if i < 0 || !servesPods(m) {
		return 0, nil
	}
	storageNode := m.Status.Replicas[i].Node
	now := r.Clock()
	var list v1alpha1.VolumeMirrorList
	if err := r.Client.List(ctx, &list, client.MatchingFields{byRelative: storageNode}, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	return countFailovers(list.Items, m.Status.Holder.NodeID, storageNode, now).remaining(now), nil
}

// failovers counts the replicas that one holder has on one storage node.
type failovers struct {
	// givenUp is how many the holder has just given up, and current how many it still uses.
	givenUp, current int
	// last is when the holder last gave one up.
	last time.Time
}

func countFailovers(mirrors []v1alpha1.VolumeMirror, holderNode, storageNode string, now time.Time) failovers {
	var f failovers
	for _, m := range mirrors {
		if m.Status.Holder == nil || m.Status.Holder.NodeID != holderNode {
			continue
		}
		for _, replica := range m.Status.Replicas {
			if replica.Node != storageNode {
				continue
			}
			// The holder's clock may be far ahead.
			plausible := replica.Since.Time.Before(now.Add(failoverTime))
			switch {
			case replica.State == v1alpha1.ReplicaCurrent:
				f.current++
			case justGivenUp(replica) && plausible:
				f.givenUp++
				if replica.Since.After(f.last) {
					f.last = replica.Since.Time
				}
			}
		}
	}
	return f
}

// remaining returns how long to wait before the failovers are counted again. It is zero once they are over.
func (f failovers) remaining(now time.Time) time.Duration {
	if f.givenUp == 0 || f.givenUp+f.current == 1 {
		return 0
	}
	wait := failoverTime
	if f.givenUp > 1 && f.current > 0 {
		wait = nextFailoverTime
	}
	left := max(f.last.Add(wait).Sub(now), 0)
	// The wait becomes shorter when the last volume has failed over, which causes no reconcile of the other volumes.
	return min(left, failoverTime)
}

// servesPods reports whether the mirror's pods run, and need nothing of the manager.
func servesPods(m *v1alpha1.VolumeMirror) bool {
	holder := m.Status.Holder
	if holder == nil || !holder.Published {
		return false
	}
	if holder.Releasing || !m.Status.Open {
		return false
	}
	current := m.Status.In(v1alpha1.ReplicaCurrent)
	awaitsGrant := func(r *v1alpha1.Replica) bool { return !r.Granted }
	return len(current) >= int(m.Spec.MinCurrentReplicas) && !slices.ContainsFunc(current, awaitsGrant)
}

// justGivenUp reports whether a replica is stale and has no new attachment yet, as after a failover. It does not check how
// long ago that was, and is also true after an interrupted rebuild.
func justGivenUp(r v1alpha1.Replica) bool {
	if r.State != v1alpha1.ReplicaStale || r.AttachmentID != "" {
		return false
	}
	staleForAnotherReason := r.Node == "" || r.FailedRebuilds != 0 || r.Leaving
	return !staleForAnotherReason
}
