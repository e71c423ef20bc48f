package mirror

import (
	"context"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
)

// Capacity knows where replicas can be placed. The ledger is the real one.
type Capacity interface {
	// RefusesMove says why a node cannot take next in the place of old. It returns an empty text if the node can.
	RefusesMove(old, next v1alpha1.Slice, node string) string
}

// follower decides whether a volume follows its pod.
type follower struct {
	capacity  Capacity
	namespace string
}

func (r *Reconciler) follower() follower {
	return follower{capacity: r.Capacity, namespace: r.Namespace}
}

// refusesMove asks for the replacement that a migration of the replica would create.
func (f follower) refusesMove(old view.Replica, node string) string {
	status := &v1alpha1.Replica{State: v1alpha1.ReplicaStale, Replaces: old.Status.Name}
	next := objects.NewReplica(view.Replica{Volume: old.Volume, Status: status}, f.namespace)
	return f.capacity.RefusesMove(old.Facts().Object, next, node)
}

// followPod gives a volume a mirror, if the volume is to move to the node of its pod now.
func (r *Reconciler) followPod(ctx context.Context, volume v1alpha1.Slice) (retry time.Duration, err error) {
	if v1alpha1.PlacementOf(volume).FollowPodAfterSeconds == 0 || v1alpha1.Immovable(volume) != "" {
		return 0, nil
	}
	if volume.GetAccessMode() == v1alpha1.ReadWriteMany {
		return 0, nil // a mirror would limit it to two nodes, which only an administrator decides
	}
	v, err := r.loader(r.Client).loadAsMirrored(ctx, volume)
	if err != nil {
		return 0, err
	}
	following := v.FollowPod(r.follower().refusesMove)
	r.reporter().reportStaying(ctx, volume, following)
	if following.Migration == nil {
		return until(following.Recheck, v.Now), nil
	}
	if _, canMirror := readRebuilder(ctx, r.Live, v.Mirror, following.Migration.To); !canMirror {
		return view.FollowRetry, nil
	}
	return 0, create(ctx, r.Client, v1alpha1.NewMirrorOver(volume))
}

// loadAsMirrored returns the view that a volume without a mirror would have once it has got one.
func (l loader) loadAsMirrored(ctx context.Context, volume v1alpha1.Slice) (*view.Volume, error) {
	m := v1alpha1.NewMirrorOver(volume)
	m.Status.Size = m.GetSize()
	m.Status.Replicas = []v1alpha1.Replica{{Name: m.Name, Node: volume.GetTargetNode(), State: v1alpha1.ReplicaCurrent}}
	f, err := l.loadFacts(ctx, m, m.Name)
	if err != nil {
		return nil, err
	}
	if len(f.Domains) > 0 {
		m.Status.NetworkDomain = f.Domains[0]
	}
	if f.Granted() {
		m.Status.Holder = &v1alpha1.MirrorHolder{NodeID: f.Attachment.Spec.NodeID, Published: true}
	}
	v := &view.Volume{Mirror: m, Facts: map[string]view.Facts{m.Name: f}, Now: l.clock()}
	v.PromisedDomains, err = l.bindings.Domains(ctx, volume)
	return v, err
}
