package mirror

import (
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// failoverTime is how long after its last failover a node may still be releasing the I/O of its volumes.
const failoverTime = 5 * time.Second

// untilFailoversEnd returns how long a mirror is left alone after its holder has given up a replica. A node that loses a
// storage node fails over many volumes. The fences, attachments and rebuilds of the first would take its processors and the
// API server's from those whose pods still wait.
func (r *Reconciler) untilFailoversEnd(ctx context.Context, m *v1alpha1.VolumeMirror) (wait time.Duration, err error) {
	holder := m.Status.Holder
	podsGoOn := holder != nil && holder.Published && !holder.Releasing && len(m.Status.In(v1alpha1.ReplicaCurrent)) >= int(m.Spec.MinCurrentReplicas)
	i := slices.IndexFunc(m.Status.Replicas, justGivenUp)
	if !podsGoOn || i < 0 {
		return 0, nil
	}
	node := m.Status.Replicas[i].Node
	var list v1alpha1.VolumeMirrorList
	if err := r.Client.List(ctx, &list, client.MatchingFields{byRelative: node}, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	affected := slices.DeleteFunc(list.Items, func(other v1alpha1.VolumeMirror) bool {
		return other.Status.Holder == nil || other.Status.Holder.NodeID != holder.NodeID
	})
	if len(affected) < 2 {
		return 0, nil
	}
	for _, other := range affected {
		for _, replica := range other.Status.Replicas {
			// The time is the holder's. A clock that is far ahead must not delay the rebuilds.
			if left := replica.Since.Add(failoverTime).Sub(r.Clock()); replica.Node == node && justGivenUp(replica) && left < 2*failoverTime {
				wait = max(wait, left)
			}
		}
	}
	return wait, nil
}

// justGivenUp reports whether a replica was lost while it was current, and has no new attachment yet.
func justGivenUp(r v1alpha1.Replica) bool {
	return r.State == v1alpha1.ReplicaStale && r.AttachmentID == "" && r.Node != "" && r.FailedRebuilds == 0 && !r.Leaving
}
