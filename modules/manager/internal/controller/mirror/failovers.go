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
	// nextFailoverTime is how long the next one is waited for, if several volumes have failed over and others have not.
	nextFailoverTime = 15 * time.Second
)

// untilFailoversEnd returns how long a mirror is left alone after its holder has given up a replica. A node that loses a
// storage node fails over many volumes. The fences, attachments and rebuilds of the first would take its processors and the
// API server's from those whose pods still wait.
func (r *Reconciler) untilFailoversEnd(ctx context.Context, m *v1alpha1.VolumeMirror) (time.Duration, error) {
	i := slices.IndexFunc(m.Status.Replicas, justGivenUp)
	if i < 0 || !servesPods(m) {
		return 0, nil
	}
	node, now := m.Status.Replicas[i].Node, r.Clock()
	var list v1alpha1.VolumeMirrorList
	if err := r.Client.List(ctx, &list, client.MatchingFields{byRelative: node}, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	var last time.Time
	var givenUp, current int
	for _, other := range list.Items {
		for _, replica := range other.Status.Replicas {
			switch {
			case replica.Node != node, other.Status.Holder == nil, other.Status.Holder.NodeID != m.Status.Holder.NodeID:
			case replica.State == v1alpha1.ReplicaCurrent:
				current++
			case justGivenUp(replica) && replica.Since.Time.Before(now.Add(failoverTime)): // the holder's clock may be far ahead
				if givenUp++; replica.Since.After(last) {
					last = replica.Since.Time
				}
			}
		}
	}
	wait := failoverTime
	if givenUp == 0 || givenUp+current == 1 {
		return 0, nil
	} else if givenUp > 1 && current > 0 {
		wait = nextFailoverTime
	}
	// The wait becomes shorter when the last volume has failed over, which causes no reconcile of this one.
	return min(max(last.Add(wait).Sub(now), 0), failoverTime), nil
}

// servesPods reports whether the mirror's pods run, and need nothing of the manager.
func servesPods(m *v1alpha1.VolumeMirror) bool {
	holder, current := m.Status.Holder, m.Status.In(v1alpha1.ReplicaCurrent)
	return holder != nil && holder.Published && !holder.Releasing && m.Status.Open && len(current) >= int(m.Spec.MinCurrentReplicas) &&
		!slices.ContainsFunc(current, func(r *v1alpha1.Replica) bool { return !r.Granted })
}

// justGivenUp reports whether a replica was lost while it was current, and has no new attachment yet.
func justGivenUp(r v1alpha1.Replica) bool {
	return r.State == v1alpha1.ReplicaStale && r.AttachmentID == "" && r.Node != "" && r.FailedRebuilds == 0 && !r.Leaving
}
